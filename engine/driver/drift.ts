import type { EtcdSpec } from "../../config";
import { type KubeObject, objectKey, renderBackup } from "../../manifests";
import { deletedObjects, supportingObjectsOf } from "../checks";
import type { KubeCluster } from "../cluster";
import { backupAccountDrift, bootstrapDrift, claimDrift } from "../data";
import { inspectMembership } from "../update";
import type { DriverFacts } from "./notice";

/** How a cluster on Kubernetes differs from its unchanged config. */
export async function findDrift(cluster: KubeCluster, { hasPipeline }: DriverFacts): Promise<string[]> {
  const members = await lastingDifferences(cluster);
  const objects = await Promise.all([
    bootstrapDrift(cluster),
    claimDrift(cluster),
    hasPipeline ? [] : backupAccountDrift(cluster),
  ]);
  return [...members, ...objects.flat()];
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
export async function findDeleted(
  { ports, spec }: KubeCluster,
  { previous, hasPipeline }: DriverFacts,
): Promise<string[]> {
  const objectsOf = (each: EtcdSpec): KubeObject[] => [...supportingObjectsOf(each), ...renderBackup(each)];
  const known = previous && !hasPipeline ? objectsOf(previous).map(objectKey) : [];
  return deletedObjects(
    ports,
    objectsOf(spec).filter((object) => known.includes(objectKey(object))),
  );
}
