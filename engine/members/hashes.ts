import { isDeepStrictEqual } from "node:util";
import { CALL_DEADLINE_MS, type Cluster, timeFor, untilAnswered } from "../cluster";
import { type DataHash, expected, type HashAnswer, type LivePod, type MemberStatus } from "../ports";
import type { Voter } from "./health";

/** The names of members, grouped by their data. There is one group if they all agree. */
export type Groups = string[][];

/** A voter's pod. */
export interface Compared extends LivePod {
  /** The member's name, which differs from the pod's if its host was removed from the config. */
  member?: string;
  /** Saves a round trip if a health check has just read it. */
  status?: MemberStatus | undefined;
}

export function comparedOf(voters: Voter[] = []): Compared[] {
  return voters.map(({ pod, status }) => ({ ...pod, status }));
}

export function nameOf({ name, member = name }: Compared): string {
  return member;
}

/**
 * A member applies no writes while it computes a hash. Above this size that takes long enough to notice, so the members
 * take turns.
 */
const SMALL_BYTES = 64 * 1024 ** 2;

/** How long a difference must last. A compaction that is still deleting can change a hash, but then keeps changing it. */
const LASTS_MS = 1000;

/** How often to start over because the data changed under the comparison. */
const ATTEMPTS = 3;

/**
 * Compares the keys and the history of these voters at one revision. Returns the reason if it cannot tell, which never
 * means that they agree.
 */
export async function compareHashes(cluster: Cluster, pods: Compared[]): Promise<Groups | string> {
  try {
    const groups: Groups = [];
    let rest = pods;
    for (let failures = 0; rest.length > 1;) {
      const others = await findOthers(cluster, rest, rest === pods && failures === 0);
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

/** The members that differ from the one with the newest revision. Undefined if the data has changed meanwhile. */
async function findOthers(cluster: Cluster, pods: Compared[], isFirst: boolean): Promise<Compared[] | undefined> {
  const statuses = await Promise.all(
    pods.map(async (pod) => ({ pod, ...((isFirst && pod.status) || (await cluster.status(pod))) })),
  );
  const [first, ...rest] = statuses.toSorted((a, b) => Number(b.revision - a.revision)).map(({ pod }) => pod);
  const hasher = new Hasher(cluster, Math.max(...statuses.map(({ size = 0 }) => size)));
  const reference = (await hasher.read(first!, undefined)) as DataHash;
  // Asked for the revision of a compaction, a member answers from a cache, unless it has restarted since.
  const revision = reference.revision > reference.compactRevision ? reference.revision : undefined;
  const answers = await hasher.each(rest, async (pod) => {
    const answer = await hasher.read(pod, revision);
    if (answer !== "future") return answer;
    await catchUp(cluster, [pod], 0);
    return hasher.read(pod, revision);
  });
  const others = rest.filter((pod) => !isDeepStrictEqual(answers.get(pod), reference));
  // A member that has caught up, and still lacks the revision, has lost writes.
  const suspects = others.filter((pod) => answers.get(pod) !== "future");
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

/** Asks members for hashes, at a pace that suits the size of their database. */
class Hasher {
  constructor(
    private readonly cluster: Cluster,
    private readonly size: number,
  ) {}

  async read(pod: LivePod, revision: bigint | undefined): Promise<HashAnswer> {
    const { cluster, size } = this;
    const call = cluster.ports.etcd.hash(await cluster.address(pod), revision, CALL_DEADLINE_MS + timeFor(size));
    return size > SMALL_BYTES ? untilAnswered(cluster, call, `${pod.name} is hashing its data`) : call;
  }

  async each(pods: LivePod[], read: (pod: LivePod) => Promise<HashAnswer>): Promise<Map<LivePod, HashAnswer>> {
    const answers = new Map<LivePod, HashAnswer>();
    for (const turn of this.size > SMALL_BYTES ? pods.map((pod) => [pod]) : [pods])
      await Promise.all(turn.map(async (pod) => answers.set(pod, await read(pod))));
    return answers;
  }
}
