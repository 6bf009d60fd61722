import { isDeepStrictEqual } from "node:util";
import { CALL_DEADLINE_MS, type Cluster } from "../cluster";
import { type DataHash, expected, type HashAnswer, type LivePod } from "../ports";
import { type Compared, nameOf } from "./compared";
import { type Handover, Hasher, leads } from "./hasher";

/** The names of members, grouped by their data. There is one group if they all agree. */
export type Groups = string[][];

/** How long a difference must last. A compaction that is still deleting can change a hash, but then keeps changing it. */
const LASTS_MS = 1000;

/** How often to start over because the data changed under the comparison. */
const ATTEMPTS = 3;

/**
 * Compares the keys and the history of these voters at one revision. Returns the reason if it cannot tell, which never
 * means that they agree.
 */
export async function compareHashes(cluster: Cluster, pods: Compared[], handover?: Handover): Promise<Groups | string> {
  const hasher = new Hasher(cluster, pods, handover);
  const result = await findGroups(cluster, hasher, pods);
  // Each transfer may drop a write, so a new leader stays if all is well. Callers that compare only two have a plan for
  // the one that leads.
  const mayStay = typeof result !== "string" && result.length === 1 && pods.length > 2;
  const problem = mayStay ? undefined : await hasher.handBack();
  return problem ? `the leadership has not returned after the comparison of their data: ${problem}` : result;
}

async function findGroups(cluster: Cluster, hasher: Hasher, pods: Compared[]): Promise<Groups | string> {
  try {
    const groups: Groups = [];
    let rest = pods;
    for (let failures = 0; rest.length > 1;) {
      const others = await findOthers(cluster, hasher, rest, rest === pods && failures === 0);
      if (!others && ++failures === ATTEMPTS) return "their data could not be compared: it is compacted too often";
      if (!others) continue;
      groups.push(
        rest
          .filter((pod) => !others.includes(pod))
          .map(nameOf)
          .sort(),
      );
      rest = others;
    }
    return [...groups, ...rest.map((pod) => [nameOf(pod)])].sort();
  } catch (error) {
    return `their data could not be compared: ${expected(error, "no-answer").message}`;
  }
}

/** The members that differ from one of them, or undefined if the data has changed meanwhile. */
async function findOthers(
  cluster: Cluster,
  hasher: Hasher,
  pods: Compared[],
  isFirst: boolean,
): Promise<Compared[] | undefined> {
  const statuses = await Promise.all(
    pods.map(async (pod) => ({ pod, ...((isFirst && pod.status) || (await cluster.status(pod))) })),
  );
  hasher.noteSizes(statuses);
  // The first member must have the newest revision. If they take turns, the leader comes last, so a follower catches up.
  const newestFirst = statuses.toSorted((a, b) => Number(b.revision - a.revision));
  const order = hasher.takesTurns ? newestFirst.toSorted((a, b) => Number(leads(a)) - Number(leads(b))) : newestFirst;
  const [first, ...later] = order.map(({ pod }) => pod);
  if (hasher.takesTurns) await catchUp(cluster, [first!], 0);
  const reference = (await hasher.read(first!, undefined)) as DataHash;
  // These have applied writes that the first member lacks for good.
  const ahead = order.filter((status) => status.revision > reference.revision).map(({ pod }) => pod);
  const rest = later.filter((pod) => !ahead.includes(pod));
  // Asked for the revision of a compaction, a member answers from a cache, unless it has restarted since.
  const revision = reference.revision > reference.compactRevision ? reference.revision : undefined;
  const answers = await hasher.each(rest, async (pod) => {
    const answer = await hasher.read(pod, revision);
    if (answer !== "future") return answer;
    await catchUp(cluster, [pod], 0);
    return hasher.read(pod, revision);
  });
  const unequal = rest.filter((pod) => !isDeepStrictEqual(answers.get(pod), reference));
  const others = [...ahead, ...unequal];
  // A member that has caught up, and still lacks the revision, has lost writes.
  const suspects = unequal.filter((pod) => answers.get(pod) !== "future");
  if (suspects.length === 0) return others;
  if (suspects.some((pod) => isCompacted(answers.get(pod)!, revision))) return undefined;
  // Each member then has every write and compaction that another had. If no answer changes, none was merely behind.
  await catchUp(cluster, [first!, ...suspects], LASTS_MS);
  answers.set(first!, reference);
  const again = await hasher.each([first!, ...suspects], (pod) => hasher.read(pod, revision));
  return [...again].every(([pod, answer]) => isDeepStrictEqual(answer, answers.get(pod))) ? others : undefined;
}

function isCompacted(answer: HashAnswer, revision: bigint | undefined): boolean {
  if (typeof answer === "string") return answer === "compacted";
  return revision !== undefined && answer.compactRevision >= revision;
}

/**
 * A member answers a linearizable read only after it has applied all that was committed. Even the shortest pause clears
 * the cache of a preview.
 */
async function catchUp(cluster: Cluster, pods: LivePod[], pauseMs: number): Promise<void> {
  const { clock, etcd } = cluster.ports;
  await clock.sleep(pauseMs);
  await Promise.all(pods.map(async (pod) => etcd.memberList(await cluster.address(pod), CALL_DEADLINE_MS)));
}
