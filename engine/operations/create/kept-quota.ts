import { defaultQuota } from "../../../config";
import type { KubeCluster } from "../../cluster";
import { markedFlags, templateFlags } from "../../data";
import { isUnformed, isVacant } from "./attempt";

/**
 * The quota if the config sets none; undefined is etcd's own. Only a cluster without data gets the one that fits its
 * volumes: any other would restart for it, and may have more data. `last`: the result for the previous update, if the
 * state has the workload.
 */
export async function keptQuota(
  cluster: KubeCluster,
  last: { quota: string | undefined } | undefined,
): Promise<string | undefined> {
  const fitting = defaultQuota(cluster.spec);
  if (!cluster.spec.defaulted?.includes("quota") || (last && last.quota === fitting)) return fitting;
  const workload = await cluster.workload();
  const flags = workload ? templateFlags(workload) : await markedFlags(cluster);
  const bytes = Number(flags?.["quota-backend-bytes"]);
  // If the state knows no default but the members have the flag, the user has removed the key.
  const running = bytes > 0 ? (last ? fitting : asQuantity(bytes)) : undefined;
  const kept = last?.quota ?? running;
  if (kept === fitting) return kept;
  return (!last && (await isVacant(cluster))) || (await isUnformed(cluster)) ? fitting : kept;
}

function asQuantity(bytes: number): string {
  return bytes % 1024 ** 2 === 0 ? `${bytes / 1024 ** 2}Mi` : String(bytes);
}
