import { electionTimes, keyName } from "../../config";
import { type Cluster, DeadlineError } from "../cluster";
import { ANY_FAILURE, type LivePod, type PublicStatus, tolerate } from "../ports";
import { mayVote } from "./health-check";

/*
 * Detects members that are running but have no leader. They are queried on their metrics port, which needs no
 * certificate and no login. Neither the member list nor a login works without a quorum.
 */

/** Allows up to two election timeouts each for noticing that the leader is gone, and for two split votes. */
const TIMEOUTS_PER_ELECTION = 6;
const SHORTEST_WATCH_MS = 6000;

/** What the members report about their leader at one moment. */
export interface LeaderReport {
  /** Members that have no leader now. */
  leaderless: LivePod[];
  /** The leaderless members that have had no leader for longer than an election takes. */
  cutOff: LivePod[];
  /** Members that may be voting, but do not answer. */
  silent: LivePod[];
  /** Whether any member has a leader. A leader steps down within an election timeout if it has no quorum. */
  hasLeader: boolean;
  voters: number;
}

/** Distinguishes a member that is cut off from one that is taking part in an election. */
export class LeaderWatch {
  /** When each member was first seen without a leader, by name. */
  private readonly first = new Map<string, { uid: string; applied: number; at: number }>();

  constructor(private readonly cluster: Cluster) {}

  /** How long a member must be seen without a leader to count as cut off, in milliseconds. */
  get watchMs(): number {
    return Math.max(SHORTEST_WATCH_MS, TIMEOUTS_PER_ELECTION * electionTimes(this.cluster.spec).election);
  }

  async look(): Promise<LeaderReport> {
    const { cluster } = this;
    const [own, old] = await Promise.all([cluster.pods(), cluster.oldPods()]);
    const pods = [...own, ...old];
    const askedAt = cluster.ports.clock.monotonic();
    // A pod's status lags behind its process, so query every pod.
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

  /** Every new leader commits an entry, so a member that applied none between two reads had no leader in between. */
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

/** Whether the members that do not answer could form a quorum that nobody else sees. */
export function mayHideQuorum({ hasLeader, silent, voters }: LeaderReport): boolean {
  return !hasLeader && 2 * silent.length > voters;
}

/** Whether members lack a leader although enough of them run to elect one. */
export function isSplit({ hasLeader, leaderless, silent, voters }: LeaderReport): boolean {
  return leaderless.length > 0 && (hasLeader || 2 * (leaderless.length + silent.length) > voters);
}

/** Advice for members that cannot reach each other; undefined if the symptoms do not match. */
export async function splitAdvice(cluster: Cluster): Promise<string | undefined> {
  if (!(await cluster.pods()).some(({ running, ready }) => running && !ready)) return undefined;
  const report = await new LeaderWatch(cluster).look();
  if (!isSplit(report) || mayHideQuorum(report)) return undefined;
  const names = report.leaderless.map(({ name }) => name);
  const [causes, keys] = cluster.spec.hosts
    ? ["DNS and firewalls", `${keyName("extraArgs")} or ${keyName("extraEnv")}`]
    : ["DNS and NetworkPolicies", `${keyName("pod")}, ${keyName("extraArgs")} or ${keyName("extraEnv")}`];
  const state = names.length > 1 ? "run without a leader, so they" : "runs without a leader, so it";
  return `${names.join(", ")} ${state} cannot reach a majority on port 2380. Check ${causes}. If a setting is the cause, such as ${keys}, correct it: an update restarts such members only if their settings change`;
}

const advised = new WeakSet<Error>();

/** Appends `splitAdvice` to a timeout error, at most once. */
export async function withSplitAdvice(cluster: Cluster, error: unknown): Promise<unknown> {
  if (!(error instanceof DeadlineError) || advised.has(error)) return error;
  advised.add(error);
  const advice = await splitAdvice(cluster).catch(tolerate(...ANY_FAILURE));
  if (advice) error.message += `\n${advice}`;
  return error;
}
