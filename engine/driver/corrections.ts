import { diffSpecs, type EtcdSpec, fixedProblems, headlessServiceName, isMoved, withoutCode } from "../../config";
import { fullName } from "../../manifests";
import type { RecordedObjects } from "../checks";
import { Cluster, Refusal } from "../cluster";
import { mustRemakeBackupClaim, ownBackupVolume } from "../data";
import { findSeeded, isUnformed, isVacant } from "../operations/create";
import { type KubePorts, tolerate } from "../ports";

export type Place = Pick<EtcdSpec, "name" | "namespace" | "workload">;

/** Cleanup after a failed install, which must precede the first write of an object. */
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
  place?: Place;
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
  // The second half knows the old location only if an update got past it.
  const isUnknown = recorded?.names.includes(workloadName(place)) === false;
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

export function workloadName(place: Place): string {
  return fullName({ kind: place.workload.kind, metadata: place });
}

export function seededLine({ name, namespace, workload }: Place): string {
  return `remove ${workload.kind} ${namespace}/${name}, whose members have never served, with its PVCs and any learner`;
}

/**
 * Refuses a new name or namespace for a cluster that has formed. The second half does so too, but by then an update would
 * have replaced the Services and the issuer. `spec`: undefined if a preview does not know it.
 */
export async function assertUnmoved(
  ports: KubePorts,
  previous: Place,
  { place, spec, recorded }: { place: Place; spec: EtcdSpec | undefined; recorded?: RecordedObjects | undefined },
): Promise<void> {
  if (previous.name === place.name && previous.namespace === place.namespace) return;
  const workload = workloadName(previous);
  if (recorded?.names.includes(workload) === false) return;
  if (!spec)
    return ports.report.warn?.(
      `another name or namespace would replace ${workload}. The update refuses that if its members have ever run`,
    );
  const left = { ...spec, ...previous };
  if (await isVacant(new Cluster(ports, left))) return;
  throw new Refusal(fixedProblems(left, spec, diffSpecs(left, spec)).map(withoutCode));
}
