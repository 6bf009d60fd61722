import type { EtcdSpec } from "../../../config";
import { type KubeObject, objectKey, renderBackup, supportingObjectsOf } from "../../../manifests";
import { backupNote, deletedObjects } from "../../checks";
import type { KubeCluster } from "../../cluster";
import { backupAccountDrift, bootstrapDrift, claimDrift } from "../../data";
import type { KubePorts } from "../../ports";
import { inspectMembership } from "../verification";
import { type Notice, noticesOf, type Status } from "./moments";

/** How a cluster on Kubernetes differs from its unchanged config. */
export async function findDrift({ cluster, hasWork, isReadOnly, hasPipeline }: Status<KubePorts>): Promise<Notice[]> {
  if (hasWork || isReadOnly) return [];
  const members = await lastingDifferences(cluster);
  const objects = await Promise.all([
    bootstrapDrift(cluster),
    claimDrift(cluster),
    hasPipeline ? [] : backupAccountDrift(cluster),
  ]);
  // The update sets these objects right by itself.
  const mended = noticesOf("drift", objects.flat()).map((each): Notice => ({ ...each, isInPlan: true }));
  const found = [...noticesOf("drift", members), ...mended, ...noticesOf("note", objects.flat())];
  // The plan already reports a missing workload.
  return found.length === 0 || (await cluster.workload()) ? found : found.map((each) => ({ ...each, isInPlan: true }));
}

/** Checks several times, because a problem that lasts only a few seconds is not drift. */
async function lastingDifferences(cluster: KubeCluster): Promise<string[]> {
  for (let attempt = 1; ; attempt++) {
    const { reasons } = await inspectMembership(cluster, false);
    if (reasons.length === 0 || attempt === 4) return reasons;
    await cluster.ports.clock.sleep(1500);
  }
}

/** The objects that somebody has deleted. Skips those that are new in this config, because a preview creates none. */
export async function findDeleted({ cluster, previous, hasWork, hasPipeline }: Status<KubePorts>): Promise<Notice[]> {
  const objectsOf = (each: EtcdSpec): KubeObject[] => [...supportingObjectsOf(each), ...renderBackup(each)];
  const known = previous && !hasPipeline ? objectsOf(previous).map(objectKey) : [];
  const expected = objectsOf(cluster.spec).filter((object) => known.includes(objectKey(object)));
  return noticesOf(hasWork ? "warning" : "drift", await deletedObjects(cluster.ports, expected));
}

export async function findOldSnapshot({ cluster, isPreview }: Status): Promise<Notice[]> {
  return isPreview ? noticesOf("warning", [await backupNote(cluster)]) : [];
}
