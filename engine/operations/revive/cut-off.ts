import type { Update } from "../../action";
import { type Cluster, type Observation, overdue } from "../../cluster";
import { cachedForMs, isSplit, LeaderWatch, mayHideQuorum, mayVote } from "../../members";
import type { LivePod } from "../../ports";
import { changeLedger } from "../../requests";

/** Members whose etcd runs with settings that may prevent it from reaching the other members. */
export interface CutOff {
  /** The members without a leader, in restart order. */
  leaderless: LivePod[];
  /** Members left over from an interrupted repair that have a leader again. They may still be unable to dial it. */
  rejoined: LivePod[];
  /** Whether the other members have a leader. */
  hasLeader: boolean;
  /** Its observations so far count towards the proof that each stop requires. */
  watch: LeaderWatch;
}

/** Cached, because watching takes seconds and an update needs the result several times. */
const watched = new WeakMap<Observation, Promise<Omit<CutOff, "rejoined">>>();

/** `outdated`: the names of the members whose settings differ from the config, and that may restart. */
export async function findCutOff(update: Update, outdated: string[]): Promise<CutOff | undefined> {
  const { observation, answers } = await update.look();
  const running = observation.pods.filter((pod) => mayVote(pod) && outdated.includes(pod.name)).reverse();
  if (answers || running.length === 0) return undefined;
  const left = running.filter((pod) => update.review.ledger.cutOff?.includes(entryOf(pod)));
  // A rolling restart can handle a single unready member, which it restarts first.
  const unready = observation.cluster.spec.replicas - observation.pods.filter(({ ready }) => ready).length;
  if (left.length === 0 && unready < 2) return undefined;
  if (!watched.has(observation)) watched.set(observation, watchMembers(observation));
  const found = await watched.get(observation)!;
  const leaderless = running.filter(({ name }) => found.leaderless.some((pod) => pod.name === name));
  const rejoined = found.hasLeader ? left.filter((pod) => !leaderless.includes(pod)) : [];
  return leaderless.length + rejoined.length > 0 ? { ...found, leaderless, rejoined } : undefined;
}

/** Gives the members time to find each other by themselves, and returns as soon as they have. */
async function watchMembers({ cluster, pods }: Observation): Promise<Omit<CutOff, "rejoined">> {
  const { clock } = cluster.ports;
  const watch = new LeaderWatch(cluster);
  const cachedMs = cachedForMs(cluster, pods);
  const cachedUntil = clock.monotonic() + cachedMs;
  const found = { leaderless: [] as LivePod[], hasLeader: false, watch };
  const look = async (): Promise<{ done: undefined } | string> => {
    const [report] = await Promise.all([watch.look(), cluster.platform.keepAlive()]);
    // If members that are down explain the lack of a leader, the others are not cut off, only waiting for them.
    const isProven = isSplit(report) && !mayHideQuorum(report);
    Object.assign(found, { leaderless: isProven ? report.cutOff : [], hasLeader: report.hasLeader });
    if (!isProven) return { done: undefined };
    if (clock.monotonic() < cachedUntil) return "DNS may still have the old address of a member";
    return report.cutOff.length < report.leaderless.length ? "an election may be under way" : { done: undefined };
  };
  const options = { deadlineMs: cachedMs + 3 * watch.watchMs, intervalMs: 1000 };
  await cluster.wait("ETCD_NO_ANSWER", "the members to find a leader", look, options).catch(overdue);
  return found;
}

/**
 * Records the members to repair. After the first restart, the rest may have a leader again, and no longer show that they
 * need it.
 */
export async function recordCutOff(cluster: Cluster, pods: LivePod[]): Promise<void> {
  await changeLedger(cluster, (ledger) => ({ ...ledger, cutOff: pods.length > 0 ? pods.map(entryOf) : undefined }));
}

function entryOf({ name, uid }: LivePod): string {
  return `${name}/${uid}`;
}
