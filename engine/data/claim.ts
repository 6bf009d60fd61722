import { type EtcdSpec, keyName, MAX_REPLICAS, quantityValue, type RuleAndFix } from "../../config";
import { claimName, type KubeObject } from "../../manifests";
import { type Cluster, isOnKubernetes, type KubeCluster } from "../cluster";
import type { LivePod } from "../ports";

export { claimName };

/** A PersistentVolumeClaim. */
export interface Pvc {
  spec?: {
    storageClassName?: string;
    volumeName?: string;
    resources?: { requests?: { storage?: string } };
    dataSource?: object;
    dataSourceRef?: object;
  };
  status?: {
    phase?: string;
    capacity?: { storage?: string };
    conditions?: ClaimCondition[];
    /** The size last requested from the storage system, and the result. */
    allocatedResources?: { storage?: string };
    allocatedResourceStatuses?: { storage?: string };
  };
}

export interface ClaimCondition {
  type: string;
  status: string;
  message?: string;
}

export function claimNames(spec: EtcdSpec): string[] {
  return Array.from({ length: spec.replicas }, (_, ordinal) => claimName(spec, ordinal));
}

export function readClaim(cluster: KubeCluster, ordinal: number): Promise<(KubeObject & Pvc) | undefined> {
  return cluster.get("v1", "PersistentVolumeClaim", claimName(cluster.spec, ordinal));
}

export interface MemberClaim {
  ordinal: number;
  claim: KubeObject & Pvc;
}

/** The existing PVCs of the first `members` ordinals, by default of all possible ones. */
export async function readClaims(cluster: KubeCluster, members = MAX_REPLICAS): Promise<MemberClaim[]> {
  const found = await Promise.all(Array.from({ length: members }, (_, ordinal) => readClaim(cluster, ordinal)));
  return found.flatMap((claim, ordinal) => (claim ? [{ ordinal, claim }] : []));
}

/** The ordinals of the members that an update to this spec keeps. */
export function keptOrdinals({ spec: current }: KubeCluster, { replicas }: EtcdSpec): number[] {
  return Array.from({ length: Math.min(current.replicas, replicas) }, (_, ordinal) => ordinal);
}

/** False for an unknown size, which is no reason to act. */
export function isLess(size: string | undefined, wanted: string): boolean {
  return size !== undefined && quantityValue(size)! < quantityValue(wanted)!;
}

/** Whether a PVC requests more or less than this size. */
export function asksOtherSize(claim: Pvc | undefined, size: string): boolean {
  const asked = claim?.spec?.resources?.requests?.storage ?? size;
  return quantityValue(asked) !== quantityValue(size);
}

/** Whether a PVC has never been bound. */
export function isUnbound({ spec, status }: Pvc): boolean {
  return status?.phase === "Pending" && !spec?.volumeName;
}

/** Kubernetes annotates a PVC when it requests the volume from a provisioner. */
export function hasStaticVolume({ metadata, spec }: KubeObject & Pvc): boolean {
  return (
    Boolean(spec?.volumeName) &&
    !Object.keys(metadata.annotations ?? {}).some((key) => key.endsWith("/storage-provisioner"))
  );
}

/** A deleted PVC exists only as long as its pod does. */
export async function keepsVolume(cluster: Cluster, { ordinal }: LivePod): Promise<boolean> {
  const claim = isOnKubernetes(cluster) ? await readClaim(cluster, ordinal) : undefined;
  return claim?.metadata.deletionTimestamp === undefined;
}

export function namesOf(volumes: { claim: KubeObject }[]): string[] {
  return volumes.map(({ claim }) => claim.metadata.name);
}

/** Why a member whose PVC is being deleted must not restart. */
export function deletedClaim({ replicas }: EtcdSpec, member: string): RuleAndFix {
  return {
    rule: `the PersistentVolumeClaim of ${member} is being deleted, so a restart would delete its data`,
    fix:
      replicas > 1
        ? `Name ${member} in ${keyName("rollout.replace")}, which gives it a new volume with a copy of the other members' data`
        : "Take a snapshot now, and restore it (docs/backups.md)",
  };
}
