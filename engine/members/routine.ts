import { isDeepStrictEqual } from "node:util";
import { CALL_DEADLINE_MS, type Cluster } from "../cluster";
import { expected, tolerate } from "../ports";
import { type Compared, nameOf } from "./compared";
import { isLarge } from "./hasher";
import type { Groups } from "./hashes";
import { compareRecently } from "./same-data";

/** A database without writes is not compacted again, so its last hash would never show new damage. */
const OLDEST_MS = 24 * 3600_000;

/**
 * Compares the members when no data is about to be copied or deleted. A new hash of a large database makes its clients
 * wait, so this prefers the hashes that the members computed during their last compaction. `uncached`: what to do if they
 * have none. If it skips them, the result has no groups.
 */
export async function compareRoutinely(
  cluster: Cluster,
  pods: Compared[],
  uncached: "hash" | "skip",
): Promise<Groups | string> {
  let known: Compared[];
  try {
    known = await Promise.all(pods.map(async (pod) => ({ ...pod, status: pod.status ?? (await cluster.status(pod)) })));
  } catch (error) {
    return `their data could not be compared: ${expected(error, "no-answer").message}`;
  }
  if (known.length < 2 || !known.some(({ status }) => isLarge(status!.size))) return compareRecently(cluster, known);
  const agree = await agreedAtCompaction(cluster, pods).catch(tolerate("no-answer"));
  if (agree) return [pods.map(nameOf).sort()];
  // Only new hashes tell for sure who differs.
  return agree === undefined && uncached === "skip" ? [] : compareRecently(cluster, pods);
}

/** Undefined unless every member has a recent hash of the same compaction. Asking for any other would compute it. */
async function agreedAtCompaction(cluster: Cluster, pods: Compared[]): Promise<boolean | undefined> {
  const { clock, etcd } = cluster.ports;
  const compactions = await Promise.all(pods.map(async (pod) => (await cluster.storage(pod)).compaction));
  const revision = compactions[0]?.revision;
  if (!compactions.every((each) => each && each.revision === revision && clock.now() - each.at < OLDEST_MS))
    return undefined;
  const [first, ...others] = await Promise.all(
    pods.map(async (pod) => etcd.hash(await cluster.address(pod), revision, CALL_DEADLINE_MS)),
  );
  return typeof first === "object" && others.every((each) => isDeepStrictEqual(each, first));
}
