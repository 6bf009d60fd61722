import type { EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import {
  claimFromTemplate,
  FatalError,
  hasOutdatedClaimMetadata,
  type KubeCluster,
  type KubeObservation,
  templateStorage,
} from "../cluster";
import type { LiveWorkload } from "../ports";
import {
  asksOtherSize,
  claimName,
  isLess,
  keptOrdinals,
  type MemberClaim,
  type Pvc,
  readClaim,
  readClaims,
} from "./claim";
import { deleteData } from "./deletion";

/**
 * Volume claim templates are immutable, so the controller always creates PVCs with the original class, size and labels.
 * If the spec has moved on from those, the update creates the PVCs itself, and the controller uses them.
 */
export function storageOverride(workload: LiveWorkload, spec: EtcdSpec): EtcdSpec["storage"] | undefined {
  const template = templateStorage(workload);
  const { size, className = template?.className } = spec.storage;
  const isOutgrown = className !== template?.className || isLess(template?.size, size);
  return isOutgrown || hasOutdatedClaimMetadata(workload, spec) ? { size, className } : undefined;
}

/** The class and size of a member's next volume, whether the update or the controller creates it. */
export function nextStorage(workload: LiveWorkload, spec: EtcdSpec): EtcdSpec["storage"] {
  return storageOverride(workload, spec) ?? templateStorage(workload) ?? spec.storage;
}

/** The members' PVCs whose StorageClass differs from the spec. */
export async function misplacedMembers(
  { cluster, workload }: Pick<KubeObservation, "cluster" | "workload">,
  spec: EtcdSpec,
): Promise<MemberClaim[]> {
  if (!workload || spec.storage.className === undefined) return [];
  const claims = await readClaims(cluster, keptOrdinals(cluster, spec).length);
  return claims.filter(({ claim }) => isMisplaced(claim, spec.storage));
}

/** Whether a PVC's StorageClass differs from the wanted one; false if no class is specified. */
export function isMisplaced(claim: Pvc | undefined, wanted: EtcdSpec["storage"] | undefined): boolean {
  return claim !== undefined && wanted?.className !== undefined && classOf(claim) !== wanted.className;
}

/**
 * A finalizer that keeps a deleted PVC until the update creates the next one. Otherwise the workload's controller would
 * win the race, and create a PVC with the original StorageClass.
 */
const HELD = "pulumi-etcd/next-volume";
const HOLD_MANAGER = "pulumi-etcd-next-volume";

/**
 * `old`: the volume must be deleted.
 * `missing`: the update must create the next volume.
 * `new`: the next volume exists, or the controller will create it.
 */
export type VolumeState = "old" | "missing" | "new";

/** Distinguishes the old volume of a replaced member from the new one. */
export interface ReplacedVolume {
  /** The uid of the old PVC; absent if there was none. */
  formerClaim?: string | undefined;
  /** The new volume, if the update creates it. */
  storage?: EtcdSpec["storage"] | undefined;
  /** Whether the new member has joined on it. An interrupted update may have been about to delete it. */
  isInUse?: boolean;
}

export function volumeState(claim: (KubeObject & Pvc) | undefined, volume: ReplacedVolume): VolumeState {
  if (!claim) return volume.storage ? "missing" : "new";
  if (!isOld(claim, volume) || (volume.isInUse && !claim.metadata.deletionTimestamp)) return "new";
  return volume.storage && isUnused(claim) ? "missing" : "old";
}

function isOld(claim: KubeObject & Pvc, { formerClaim, storage }: ReplacedVolume): boolean {
  if (storage && isLess(claim.spec?.resources?.requests?.storage, storage.size)) return true;
  // A PVC with our finalizer is one that an interrupted update began to delete, possibly to move to a different
  // StorageClass.
  return isHeld(claim) || claim.metadata.uid === formerClaim || isMisplaced(claim, storage);
}

/**
 * Whether a PVC left by an interrupted replacement differs from the current config. `made`: the settings with which that
 * update created PVCs.
 */
export function isUnwanted(claim: Pvc, wanted: EtcdSpec["storage"], made: EtcdSpec["storage"] | undefined): boolean {
  const isClassDropped = wanted.className === undefined && classOf(claim) === made?.className;
  // A PVC cannot be resized until it is bound.
  const isStuck = claim.status?.phase === "Pending" && asksOtherSize(claim, wanted.size);
  return isMisplaced(claim, wanted) || isClassDropped || isStuck;
}

/** Deletes a member's old volume. Returns the reason if it may not do so yet. */
export async function deleteVolume(
  cluster: KubeCluster,
  ordinal: number,
  volume: ReplacedVolume,
): Promise<string | undefined> {
  const { storage: own } = volume;
  const claim = await readClaim(cluster, ordinal);
  // The new PVC may have just replaced the old one.
  if (!claim || !isOld(claim, volume)) return undefined;
  const { deletionTimestamp } = claim.metadata;
  // The StorageClass may have been reverted since an interrupted update.
  if (own === undefined) await releaseClaim(cluster, claim);
  if (deletionTimestamp !== undefined) return undefined;
  if (own) await applyFinalizers(cluster, claim, [HELD]);
  return deleteData({ reason: "replacement", cluster, claims: [claim] });
}

/** Creates a member's next PVC, unless it exists. Returns its uid. */
export async function makeVolume(
  cluster: KubeCluster,
  ordinal: number,
  workload: LiveWorkload,
  own: EtcdSpec["storage"],
): Promise<string | undefined> {
  const held = await readClaim(cluster, ordinal);
  if (held && !isUnused(held)) return held.metadata.uid;
  if (held) await applyFinalizers(cluster, held, []);
  const name = claimName(cluster.spec, ordinal);
  const made: KubeObject & Pvc = await cluster.ports.kube.create(claimFromTemplate(workload, name, own));
  if (!isOld(made, { storage: own })) return made.metadata.uid;
  // Otherwise the update would delete and recreate the PVC forever.
  throw new FatalError(
    "ETCD_VOLUME_UNAVAILABLE",
    `PersistentVolumeClaim ${name} was created with ${own.size} of the StorageClass ${own.className ?? classOf(made)}, but something in Kubernetes has changed it to ${made.spec?.resources?.requests?.storage} of ${classOf(made)}`,
  );
}

/** Whether a deleted PVC is held by nothing but our finalizer. */
function isUnused({ metadata: { deletionTimestamp, finalizers = [] } }: KubeObject): boolean {
  return deletionTimestamp !== undefined && finalizers.every((finalizer) => finalizer === HELD);
}

function isHeld({ metadata: { finalizers = [] } }: KubeObject): boolean {
  return finalizers.includes(HELD);
}

/** Removes the finalizer that an interrupted move to another StorageClass has left on a PVC. */
export async function releaseClaim(cluster: KubeCluster, claim: KubeObject): Promise<void> {
  if (isHeld(claim)) await applyFinalizers(cluster, claim, []);
}

async function applyFinalizers({ ports, spec }: KubeCluster, claim: KubeObject, finalizers: string[]): Promise<void> {
  const metadata = { name: claim.metadata.name, namespace: spec.namespace, finalizers };
  await ports.kube.apply({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata }, { fieldManager: HOLD_MANAGER });
}

export function classOf({ spec }: Pvc): string {
  return spec?.storageClassName ?? "";
}
