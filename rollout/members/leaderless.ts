import { electionTimes } from "../../config";
import { type Cluster, DeadlineError } from "../cluster";
import { ANY_FAILURE, type LivePod, type PublicStatus, tolerate } from "../ports";
import { mayVote } from "./health-check";

/*
 * Members that run, but have no leader. They are asked on their metrics port, which needs no certificate and no login: neither
 * the member list nor a login works without a quorum.
 */

/** Noticing that the leader is gone, and each of two split votes, takes up to two election timeouts. */
const TIMEOUTS_PER_ELECTION = 6;
const SHORTEST_WATCH_MS = 6000;

/** What the members say of their leader at one moment. */
export interface LeaderReport {
  /** Those that have no leader now. */
  leaderless: LivePod[];
  /** Those among them that have had none for longer than an election takes. */
  cutOff: LivePod[];
  /** Those that may vote, and do not tell. */
  silent: LivePod[];
  /** Whether any member has a leader. A leader steps down within an election timeout if it has no quorum. */
  hasLeader: boolean;
  voters: number;
}

/** Tells a member that is cut off from one that takes part in an election. */
export class LeaderWatch {
  /** By name: when the member was first seen without a leader. */
  private readonly first = new Map<string, { uid: string; applied: number; at: number }>();

  constructor(private readonly cluster: Cluster) {}

  /** For how long a member must be seen without a leader, in milliseconds. */
  get watchMs(): number {
    return Math.max(SHORTEST_WATCH_MS, TIMEOUTS_PER_ELECTION * electionTimes(this.cluster.spec).election);
  }

  async look(): Promise<LeaderReport> {
    const { cluster } = this;
    const [own, old] = await Promise.all([cluster.pods(), cluster.oldPods()]);
    const pods = [...own, ...old];
    const askedAt = cluster.ports.clock.monotonic();
    // The status of a pod lags behind its process, so all are asked.
    const answers = await Promise.all(pods.map((pod) => cluster.publicStatus(pod).catch(tolerate("no-answer"))));
    const having = (hasLeader: boolean | undefined): LivePod[] =>
      pods.filter((_, index) => answers[index]?.hasLeader === hasLeader);
    return {
      leaderless: having(false),
      cutOff: pods.filter((pod, index) => askedAt - this.leaderlessSince(pod, answers[index]) >= this.watchMs),
      silent: having(undefined).filter(mayVote),
      hasLeader: having(true).length > 0,
      voters: cluster.spec.replicas + old.length,
    };
  }

  /** Every new leader commits an entry. So a member that has applied none between two looks has followed nobody in between. */
  private leaderlessSince({ name, uid }: LivePod, publicStatus: PublicStatus | undefined): number {
    if (publicStatus?.hasLeader !== false || publicStatus.activity) {
      this.first.delete(name);
      return Number.POSITIVE_INFINITY;
    }
    const { applied } = publicStatus;
    const first = this.first.get(name);
    if (first?.uid !== uid || first.applied !== applied)
      this.first.set(name, { uid, applied, at: this.cluster.ports.clock.monotonic() });
    return this.first.get(name)!.at;
  }
}

/** Whether the members that do not answer could be a quorum that nobody else sees. */
export function mayHideQuorum({ hasLeader, silent, voters }: LeaderReport): boolean {
  return !hasLeader && 2 * silent.length > voters;
}

/** Whether members lack a leader although enough of them run to elect one. */
export function isSplit({ hasLeader, leaderless, silent, voters }: LeaderReport): boolean {
  return leaderless.length > 0 && (hasLeader || 2 * (leaderless.length + silent.length) > voters);
}

/** What to do about members that cannot reach each other; undefined if that is not what they show. */
export async function splitAdvice(cluster: Cluster): Promise<string | undefined> {
  if (!(await cluster.pods()).some(({ running, ready }) => running && !ready)) return undefined;
  const report = await new LeaderWatch(cluster).look();
  if (!isSplit(report) || mayHideQuorum(report)) return undefined;
  const names = report.leaderless.map(({ name }) => name);
  const [causes, keys] = cluster.spec.hosts
    ? ["DNS and firewalls", "etcd:extraArgs or etcd:extraEnv"]
    : ["DNS and NetworkPolicies", "etcd:pod, etcd:extraArgs or etcd:extraEnv"];
  const state = names.length > 1 ? "run without a leader, so they" : "runs without a leader, so it";
  return `${names.join(", ")} ${state} cannot reach a majority on port 2380. Check ${causes}. If a setting is the cause, such as ${keys}, correct it: an update restarts such members only if it has other settings for them`;
}

const advised = new WeakSet<Error>();

/** Adds that advice to the error of a wait, once. */
export async function withSplitAdvice(cluster: Cluster, error: unknown): Promise<unknown> {
  if (!(error instanceof DeadlineError) || advised.has(error)) return error;
  advised.add(error);
  const advice = await splitAdvice(cluster).catch(tolerate(...ANY_FAILURE));
  if (advice) error.message += `\n${advice}`;
  return error;
}
