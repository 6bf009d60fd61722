import { type EtcdSpec, headlessServiceName, isMoved } from "../../config";
import { fullName } from "../../manifests";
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
} from "../../rollout";

/** What the first resource finds of the corrections that Pulumi makes before the members' turn. */
export interface Corrections {
  /** The headless Service of a cluster that has never formed, if that gets another name or namespace. By `fullName`. */
  formerService?: string | undefined;
  /** Whether the claim for snapshots has never had a volume, and gets another StorageClass. */
  remakesBackupClaim?: true | undefined;
  /** That class in the config. The claim is read only if it changes. */
  backupClass?: string | undefined;
  /** Present if a restore or migration that has failed is removed from the former place. `learner`: the ID of its member. */
  seeded?: { learner?: string | undefined } | undefined;
}

interface Before extends Corrections {
  place?: Pick<EtcdSpec, "name" | "namespace" | "workload">;
}

/** `spec`: undefined if a preview does not know it. */
export async function findCorrections(
  ports: KubePorts,
  { place, backupClass: former }: Before,
  spec: EtcdSpec | undefined,
  { owner, recorded }: { owner: string; recorded: RecordedObjects | undefined },
): Promise<Corrections> {
  if (!spec) return { backupClass: former };
  const volume = ownBackupVolume(spec);
  const backupClass = volume && (volume.class ?? "(default)");
  if (!place) return { backupClass };
  const left = new Cluster(ports, { ...spec, ...place });
  // Rollout knows the former place only if an update has got past it.
  const isUnknown = recorded?.names.includes(fullName({ kind: place.workload.kind, metadata: place })) === false;
  const attempt = isUnknown && isMoved(left.spec, spec) ? await findSeeded(left, { owner }, spec) : undefined;
  const found = { backupClass, seeded: attempt && { learner: attempt.seed?.learner?.id } };
  if (place.name !== spec.name || place.namespace !== spec.namespace) {
    const metadata = { name: headlessServiceName(left.spec), namespace: place.namespace };
    const isLeft = attempt || (await isUnformed(left)) || (isUnknown && (await isVacant(left)));
    return { ...found, ...(isLeft && { formerService: fullName({ kind: "Service", metadata }) }) };
  }
  if (backupClass === former) return found;
  const remakes = await mustRemakeBackupClaim(new Cluster(ports, spec)).catch(tolerate("forbidden"));
  return { ...found, ...(remakes && { remakesBackupClaim: true }) };
}

export function seededLine({ name, namespace, workload }: NonNullable<Before["place"]>): string {
  return `remove ${workload.kind} ${namespace}/${name}, whose members have never served, with its claims and any learner`;
}
