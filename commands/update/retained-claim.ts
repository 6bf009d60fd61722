import { backupClaimName, type EtcdSpec } from "../../config";
import { forLock } from "../../construct/lock";
import { contains, isUnbound, type KubeCluster } from "../../engine/driver";
import { tolerate } from "../../engine/ports";
import { type KubeObject, labels, renderBackupClaim } from "../../manifests";

/*
 * `kubectl apply --prune` deletes what leaves the manifests, whatever its annotations. So the PVC for snapshots stays in
 * the lock when the config no longer uses it, until the user has deleted it.
 */

interface LiveClaim extends KubeObject {
  spec: { volumeName?: string; dataSource?: object; [field: string]: unknown };
  status?: { phase?: string };
}

/** The PVC among `objects`, if the spec does not use it. */
export function retainedClaim(spec: EtcdSpec, objects: KubeObject[]): KubeObject | undefined {
  return renderBackupClaim(spec).length > 0 ? undefined : objects.find(({ kind }) => kind === "PersistentVolumeClaim");
}

/** The value for `UpdateRecord.retainedClaim`. */
export async function retainedUid(cluster: KubeCluster, objects: KubeObject[]): Promise<string | undefined> {
  if (!retainedClaim(cluster.spec, objects)) return undefined;
  return (await cluster.despiteOutage(() => liveClaim(cluster)))?.metadata.uid;
}

/**
 * Whether the snapshots of the retained PVC are gone. The pipeline may have created an empty PVC since the user deleted
 * the one with this `uid`.
 */
export function isClaimDeleted(cluster: KubeCluster, uid: string | undefined): Promise<boolean | undefined> {
  const isDeleted = (live: LiveClaim | undefined): boolean =>
    !live ||
    live.metadata.deletionTimestamp !== undefined ||
    isUnbound(live) ||
    (uid !== undefined && live.metadata.uid !== uid && hasNewVolume(live));
  return liveClaim(cluster).then(isDeleted, tolerate("forbidden"));
}

/** A provisioner names a volume after the PVC that it was created for. Any other volume may have the snapshots. */
function hasNewVolume({ metadata, spec }: LiveClaim): boolean {
  return !spec.dataSource && spec.volumeName?.endsWith(metadata.uid!) === true;
}

/** The PVC that a running cluster has although its spec does not use it, in a form that can be applied to it. */
export async function unlockedClaim(cluster: KubeCluster): Promise<KubeObject[]> {
  const { spec } = cluster;
  const live = renderBackupClaim(spec).length > 0 ? undefined : await liveClaim(cluster);
  if (!live || live.metadata.deletionTimestamp || !contains(live.metadata.labels, labels(spec, "backup"))) return [];
  const { accessModes, resources, storageClassName } = live.spec;
  const metadata = { name: live.metadata.name, namespace: spec.namespace, labels: labels(spec, "backup") };
  const kept = { accessModes, resources, ...(storageClassName !== undefined && { storageClassName }) };
  return [forLock({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: kept })];
}

async function liveClaim(cluster: KubeCluster): Promise<LiveClaim | undefined> {
  const name = backupClaimName({ name: cluster.spec.name });
  return (await cluster.get("v1", "PersistentVolumeClaim", name)) as LiveClaim | undefined;
}
