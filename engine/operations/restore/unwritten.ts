import type { KubeObject } from "../../../manifests";
import { FatalError, type KubeCluster } from "../../cluster";
import { deleteData, isUnbound, namesOf, readClaims } from "../../data";
import { stampOf } from "../../requests";
import { volumeOf } from "./clearance";
import { ON_KUBERNETES } from "./on-kubernetes";
import { awaitNoPods, requireWorkload, scale } from "./restore-workload";
import { readStopped } from "./stopped-volumes";

/**
 * Deletes PVCs that had no data before a pipeline stopped their members. That may have taken hours, so they are read
 * again. If one has data now, the `members` start again, and this throws.
 */
export async function deleteUnwritten(cluster: KubeCluster, claims: KubeObject[], members: number): Promise<void> {
  const uids = claims.map(({ metadata }) => metadata.uid);
  const find = async () => (await readClaims(cluster)).filter(({ claim }) => uids.includes(claim.metadata.uid));
  await awaitNoPods(cluster);
  const [workload, found] = await cluster.retry("the volumes", () => Promise.all([requireWorkload(cluster), find()]));
  const bound = found.filter(({ claim }) => !isUnbound(claim) && !claim.metadata.deletionTimestamp);
  const volumes = bound.map(({ ordinal }) => volumeOf(cluster, ordinal));
  const readings = await readStopped(ON_KUBERNETES, cluster, volumes, { image: cluster.spec.image });
  await ON_KUBERNETES.endTrial(cluster);
  const used = readings.find(({ position, damage }) => position ?? damage);
  if (used) {
    await scale(cluster, members);
    throw new FatalError(
      "ETCD_CHANGED_EXTERNALLY",
      `PersistentVolumeClaim ${used.claim} has got data in the meantime, so the members were started again. Run the update again`,
    );
  }
  const unread = readings.find(({ failure }) => failure !== undefined);
  if (unread)
    throw new FatalError(
      "ETCD_DELETION_BLOCKED",
      `PersistentVolumeClaim ${unread.claim} cannot be read (${unread.failure}). If you need nothing on it, run \`kubectl -n ${cluster.spec.namespace} delete pvc ${unread.claim}\`. Then run the update again`,
    );
  await cluster.wait("ETCD_DELETION_BLOCKED", "the volumes without data to be gone", async () => {
    const left = await find();
    if (left.length === 0) return { done: undefined };
    const deletion = { reason: "blank", cluster, readAt: stampOf(workload) } as const;
    const doubt = await deleteData({ ...deletion, claims: left.map(({ claim }) => claim) });
    return doubt ?? `PersistentVolumeClaim ${namesOf(left).join(", ")} is still there`;
  });
}
