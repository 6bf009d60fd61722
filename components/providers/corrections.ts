import { type EtcdSpec, headlessServiceName, isMoved } from "../../config";
import {
  Cluster,
  findSeeded,
  isUnformed,
  isVacant,
  type KubePorts,
  mustRemakeBackupClaim,
  ownBackupVolume,
  type RecordedObjects,
  tolerate,
} from "../../engine";
import { fullName } from "../../manifests";

/** Cleanup after a failed install, detected by Identity's `check` because Pulumi does it before Rollout runs. */
export interface Corrections {
  /** The `fullName` of the old headless Service, if a cluster that never formed gets a new name or namespace. */
  formerService?: string | undefined;
  /** Whether the backup PVC is recreated: it was never bound, and its StorageClass changes. */
  remakesBackupClaim?: true | undefined;
  /** The configured StorageClass of the backup PVC. The PVC is only read when this changes. */
  backupClass?: string | undefined;
  /** Set if a failed restore or migration must be removed from the old location. `learner`: the ID of its member. */
  seeded?: { learner?: string | undefined } | undefined;
}

interface Before extends Corrections {
  place?: Pick<EtcdSpec, "name" | "namespace" | "workload">;
}

/** `spec`: undefined if a preview does not know it. */
export async function findCorrections(
  ports: KubePorts,
  { place, backupClass: previous }: Before,
  spec: EtcdSpec | undefined,
  { owner, recorded }: { owner: string; recorded: RecordedObjects | undefined },
): Promise<Corrections> {
  if (!spec) return { backupClass: previous };
  const volume = ownBackupVolume(spec);
  const backupClass = volume && (volume.class ?? "(default)");
  if (!place) return { backupClass };
  const left = new Cluster(ports, { ...spec, ...place });
  // Rollout knows the old location only if an update got past it.
  const isUnknown = recorded?.names.includes(fullName({ kind: place.workload.kind, metadata: place })) === false;
  const attempt = isUnknown && isMoved(left.spec, spec) ? await findSeeded(left, { owner }, spec) : undefined;
  const found = { backupClass, seeded: attempt && { learner: attempt.seed?.learner?.id } };
  if (place.name !== spec.name || place.namespace !== spec.namespace) {
    const metadata = { name: headlessServiceName(left.spec), namespace: place.namespace };
    const isLeft = attempt || (await isUnformed(left)) || (isUnknown && (await isVacant(left)));
    return { ...found, ...(isLeft && { formerService: fullName({ kind: "Service", metadata }) }) };
  }
  if (backupClass === previous) return found;
  const remakes = await mustRemakeBackupClaim(new Cluster(ports, spec)).catch(tolerate("forbidden"));
  return { ...found, ...(remakes && { remakesBackupClaim: true }) };
}

export function seededLine({ name, namespace, workload }: NonNullable<Before["place"]>): string {
  return `remove ${workload.kind} ${namespace}/${name}, whose members have never served, with its PVCs and any learner`;
}
