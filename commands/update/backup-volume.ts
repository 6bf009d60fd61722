import { backupClaimName } from "../../config";
import { DeadlineError, isUnbound, type KubeCluster } from "../../engine/driver";
import { type KubeObject, objectKey, renderBackupBinding, renderBackupClaim } from "../../manifests";

/*
 * Many StorageClasses bind a PVC only when a pod mounts it, and Argo CD and Flux wait for a Pending PVC. So the lock has
 * a Job that mounts the PVC for snapshots, until the update ends. It does not stay, because a Job cannot be changed.
 */

const BINDING_MS = 60_000;

/** The Job, if the PVC is new or Pending and `current` does not have the Job yet. */
export async function neededBinding(cluster: KubeCluster, current: KubeObject[]): Promise<KubeObject[]> {
  const isLocked = (object: KubeObject): boolean => current.some((each) => objectKey(each) === objectKey(object));
  const [[claim], [job]] = [renderBackupClaim(cluster.spec), renderBackupBinding(cluster.spec)];
  if (!claim || !job || isLocked(job)) return [];
  return !isLocked(claim) || (await cluster.despiteOutage(() => isPending(cluster))) ? [job] : [];
}

/** Runs before the Job is removed from the lock. */
export async function awaitBinding(cluster: KubeCluster, current: KubeObject[]): Promise<void> {
  const { ports, spec } = cluster;
  const [job] = renderBackupBinding(spec);
  if (!job || !current.some((each) => objectKey(each) === objectKey(job))) return;
  const name = backupClaimName(spec);
  const look = async (): Promise<{ done: undefined } | string> =>
    (await isPending(cluster)) ? "it is Pending" : { done: undefined };
  try {
    await cluster.wait("ETCD_NOT_APPLIED", `PersistentVolumeClaim ${name} to be bound`, look, {
      deadlineMs: BINDING_MS,
    });
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error;
    ports.report.warn?.(
      `PersistentVolumeClaim ${name} is not bound, so snapshots may fail, and Argo CD or Flux may wait for it. \`kubectl -n ${spec.namespace} describe pvc ${name}\` says why`,
    );
  }
}

async function isPending(cluster: KubeCluster): Promise<boolean> {
  const claim = await cluster.get("v1", "PersistentVolumeClaim", backupClaimName(cluster.spec));
  return claim !== undefined && isUnbound(claim as Parameters<typeof isUnbound>[0]);
}
