import type { KubeCluster } from "../cluster";
import { changeLedger } from "../requests";

/**
 * Runs changes that open watches would outlive, and records that the members' current pods must restart. The first
 * record survives a kill, and the second covers a pod that was replaced in between.
 */
export async function endingWatches(cluster: KubeCluster, change: () => Promise<void>): Promise<void> {
  await notePods(cluster);
  await change();
  await notePods(cluster);
}

async function notePods(cluster: KubeCluster): Promise<void> {
  const pods = await cluster.retry("the members to be read", () => cluster.allPods());
  await changeLedger(cluster, (ledger) => ({ ...ledger, mustRestart: pods.map(({ uid }) => uid) }));
}
