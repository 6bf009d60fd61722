import type { EtcdSpec } from "../../../config";
import type { OwnerClaim } from "../../checks";
import { Cluster, Journal, withLease } from "../../cluster";
import { forgetCluster } from "../../data";
import type { KubePorts } from "../../ports";
import { findSeeded } from "./seeded";
import { clear } from "./start-over";

/** Removes a seeded attempt (see seeded.ts) whose name, namespace or workload kind differs from `wanted`. */
export async function clearLeftPlace(
  ports: KubePorts,
  left: EtcdSpec,
  wanted: EtcdSpec,
  claim: OwnerClaim & { holder: string },
): Promise<void> {
  await withLease(ports, left, claim.holder, async (guarded) => {
    const cluster = new Cluster(guarded, left);
    const attempt = await cluster.despiteOutage(() => findSeeded(cluster, claim, wanted));
    if (attempt) await clear(attempt, new Journal(guarded, left));
  });
  await forgetCluster(new Cluster(ports, left));
}
