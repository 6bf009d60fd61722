import type { EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import {
  claimFromTemplate,
  FatalError,
  hasOutdatedClaimMetadata,
  type KubeCluster,
  type KubeObservation,
  MOST_MEMBERS,
  templateStorage,
} from "../cluster";
import type { LiveWorkload } from "../ports";
import {
  asksOtherSize,
  claimName,
  claimNames,
  isLess,
  keptOrdinals,
  type MemberClaim,
  type Pvc,
  readClaim,
} from "./claim";
import { deleteData } from "./deletion";

/**
 * Kubernetes does not change the volumes in a workload, whose controller makes them with the first class, size and labels. If the spec
 * has outgrown these, the update makes the PersistentVolumeClaims itself: the controller uses those that it finds.
 */
export function ownStorage(workload: LiveWorkload, spec: EtcdSpec): EtcdSpec["storage"] | undefined {
  const template = templateStorage(workload);
  const { size, className = template?.className } = spec.storage;
  const isOutgrown = className !== template?.className || isLess(template?.size, size);
  return isOutgrown || hasOutdatedClaimMetadata(workload, spec) ? { size, className } : undefined;
}

/** Class and size of the next volume of a member, whoever makes it. */
export function nextStorage(workload: LiveWorkload, spec: EtcdSpec): EtcdSpec["storage"] {
  return ownStorage(workload, spec) ?? templateStorage(workload) ?? spec.storage;
}

/** The claims of members whose volumes have another StorageClass than the spec. */
export async function misplacedMembers(
  { cluster, workload }: Pick<KubeObservation, "cluster" | "workload">,
  spec: EtcdSpec,
): Promise<MemberClaim[]> {
  if (!workload || spec.storage.className === undefined) return [];
  const ordinals = keptOrdinals(cluster, spec);
  const claims = await Promise.all(ordinals.map((ordinal) => readClaim(cluster, ordinal)));
  return claims.flatMap((claim, ordinal) => (claim && isMisplaced(claim, spec.storage) ? { ordinal, claim } : []));
}

/** Whether a volume has another StorageClass than it should; false if that is not said. */
export function isMisplaced(claim: Pvc | undefined, wanted: EtcdSpec["storage"] | undefined): boolean {
  return claim !== undefined && wanted?.className !== undefined && classOf(claim) !== wanted.className;
}

/**
 * A finalizer that keeps a deleted PersistentVolumeClaim until the update makes the next one. Otherwise the workload's
 * controller would be faster, and make one of the first StorageClass.
 */
const HELD = "pulumi-etcd/next-volume";
const HOLD_MANAGER = "pulumi-etcd-next-volume";

/** `old`: the volume has to be deleted. `missing`: the update has to make the next one. `new`: the next one is there, or the controller makes it. */
export type VolumeState = "old" | "missing" | "new";

/** What tells the former volume of a member that is being replaced from the new one. */
export interface ReplacedVolume {
  /** uid of the former PersistentVolumeClaim; absent if there was none. */
  formerClaim?: string | undefined;
  /** The new volume, if the update makes it. */
  storage?: EtcdSpec["storage"] | undefined;
  /** Whether the new member has joined on it. An interrupted update may have been about to delete it. */
  isInUse?: boolean;
}

export async function volumeState(cluster: KubeCluster, ordinal: number, volume: ReplacedVolume): Promise<VolumeState> {
  const claim = await readClaim(cluster, ordinal);
  if (!claim) return volume.storage ? "missing" : "new";
  if (!isOld(claim, volume) || (volume.isInUse && !claim.metadata.deletionTimestamp)) return "new";
  return volume.storage && isUnused(claim) ? "missing" : "old";
}

function isOld(claim: KubeObject & Pvc, { formerClaim, storage }: ReplacedVolume): boolean {
  if (storage && isLess(claim.spec?.resources?.requests?.storage, storage.size)) return true;
  // An interrupted update has begun to delete a held claim, perhaps for another StorageClass than this one.
  return isHeld(claim) || claim.metadata.uid === formerClaim || isMisplaced(claim, storage);
}

/**
 * Whether a claim that an interrupted replacement has left is not what the config wants now. `made`: what the update made
 * claims with then.
 */
export function isUnwanted(claim: Pvc, wanted: EtcdSpec["storage"], made: EtcdSpec["storage"] | undefined): boolean {
  const isClassDropped = wanted.className === undefined && classOf(claim) === made?.className;
  // Until it is bound, a claim cannot be given another size.
  const isStuck = claim.status?.phase === "Pending" && asksOtherSize(claim, wanted.size);
  return isMisplaced(claim, wanted) || isClassDropped || isStuck;
}

/** Deletes the old volume of a member. Returns why it may not do so yet. */
export async function deleteVolume(
  cluster: KubeCluster,
  ordinal: number,
  volume: ReplacedVolume,
): Promise<string | undefined> {
  const { storage: own } = volume;
  const claim = await readClaim(cluster, ordinal);
  // The new one may have taken its place a moment ago.
  if (!claim || !isOld(claim, volume)) return undefined;
  const { deletionTimestamp } = claim.metadata;
  // The class may have been set back since an interrupted update.
  if (own === undefined && isHeld(claim)) await release(cluster, ordinal);
  if (deletionTimestamp !== undefined) return undefined;
  if (own) await applyFinalizers(cluster, ordinal, [HELD]);
  return deleteData({ reason: "replacement", cluster, claims: [claim] });
}

/** Makes the next volume of a member. Does nothing if it is there. Returns the uid of its claim. */
export async function makeVolume(
  cluster: KubeCluster,
  ordinal: number,
  workload: LiveWorkload,
  own: EtcdSpec["storage"],
): Promise<string | undefined> {
  const held = await readClaim(cluster, ordinal);
  if (held && !isUnused(held)) return held.metadata.uid;
  if (held) await release(cluster, ordinal);
  const name = claimName(cluster.spec, ordinal);
  const made: KubeObject & Pvc = await cluster.ports.kube.create(claimFromTemplate(workload, name, own));
  if (!isOld(made, { storage: own })) return made.metadata.uid;
  // Otherwise the update would delete and make volumes for ever.
  throw new FatalError(
    "ETCD_VOLUME_UNAVAILABLE",
    `PersistentVolumeClaim ${name} was created with ${own.size} of the StorageClass ${own.className ?? classOf(made)}, but something in Kubernetes has made it ${made.spec?.resources?.requests?.storage} of ${classOf(made)}`,
  );
}

/** Whether nothing but the update keeps a deleted claim. */
function isUnused({ metadata: { deletionTimestamp, finalizers = [] } }: KubeObject): boolean {
  return deletionTimestamp !== undefined && finalizers.every((finalizer) => finalizer === HELD);
}

function isHeld({ metadata: { finalizers = [] } }: KubeObject): boolean {
  return finalizers.includes(HELD);
}

/** Lets go of a claim that an interrupted move to another StorageClass holds. */
export async function releaseClaim(cluster: KubeCluster, claim: KubeObject): Promise<void> {
  const ordinal = claimNames({ ...cluster.spec, replicas: MOST_MEMBERS }).indexOf(claim.metadata.name);
  if (isHeld(claim)) await release(cluster, ordinal);
}

function release(cluster: KubeCluster, ordinal: number): Promise<void> {
  return applyFinalizers(cluster, ordinal, []);
}

async function applyFinalizers({ ports, spec }: KubeCluster, ordinal: number, finalizers: string[]): Promise<void> {
  const metadata = { name: claimName(spec, ordinal), namespace: spec.namespace, finalizers };
  await ports.kube.apply({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata }, { fieldManager: HOLD_MANAGER });
}

export function classOf({ spec }: Pvc): string {
  return spec?.storageClassName ?? "";
}
