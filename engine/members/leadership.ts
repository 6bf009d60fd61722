import { type Cluster, FatalError, type Journal } from "../cluster";
import type { LivePod } from "../ports";
import { CACHED_MS, waitOut } from "./ages";
import type { DialLog } from "./dial-log";
import { unableToDial } from "./dials";
import type { ClusterHealth, Voter } from "./health";
import type { HealthCheck } from "./health-check";
import { missingLinksOf, reportsPeers } from "./links";
import { cannotDial, notForwarding } from "./renewals";

/** MoveLeader succeeds quickly or not at all. This is the longest that proposals have to wait. */
const DEADLINE_MS = 4000;

/**
 * Transfers leadership to a voter that every other voter can dial. A proposal in flight may be dropped.
 *
 * @param pod The leader's pod, if the health check does not query it.
 * @param log What the members have reported about their connections so far.
 * @returns The reason to wait, or undefined once the member is not the leader.
 */
export async function moveLeader(
  health: HealthCheck,
  step: { member: string; successor: string },
  journal: Pick<Journal, "leads">,
  pod?: LivePod,
  log?: DialLog,
): Promise<string | undefined> {
  const { cluster } = health;
  for (let attempt = 1; ; attempt++) {
    const handover = await prepare(health, step, pod, log).finally(() => health.forget());
    if (typeof handover !== "object") return handover;
    const stalled = await handOver(cluster, handover, journal);
    if (stalled.length === 0) return undefined;
    const reason = `${step.member} has become the leader again: ${cannotDial(stalled, step.successor)}`;
    // Give up after two attempts, because each transfer may drop writes.
    if (attempt === 2) throw new FatalError("ETCD_QUORUM_AT_RISK", reason);
    cluster.ports.report.progress?.(reason);
    await waitOut(cluster, CACHED_MS);
  }
}

/**
 * Transfers leadership without checking connections. That is enough for a leader that is about to stop because it
 * cannot dial its peers, provided that its successor can dial all of them.
 */
export async function moveLeaderWithoutDials(
  cluster: Cluster,
  from: Voter,
  to: Voter,
  journal: Pick<Journal, "leads">,
): Promise<void> {
  await cluster.ports.etcd.moveLeader(await cluster.address(from.pod), to.id, DEADLINE_MS);
  journal.leads(to.pod.name);
}

interface Handover {
  from: Voter;
  to: Voter;
  /** The members that will be followers, including the current leader. */
  followers: Voter[];
}

/** Returns the handover once the successor can take over. Any other result means the same as for `moveLeader`. */
async function prepare(
  health: HealthCheck,
  { member, successor }: { member: string; successor: string },
  pod: LivePod | undefined,
  log: DialLog | undefined,
): Promise<Handover | string | undefined> {
  const { cluster } = health;
  const verdict = await health.ask();
  if (typeof verdict === "string") return verdict;
  if ((verdict.leader ?? member) !== member) return undefined;
  const { voters = [], leaderId } = verdict;
  const [asked, to] = [member, successor].map((name) => voters.find((voter) => voter.pod.name === name));
  const from = pod && leaderId ? { id: leaderId, pod } : asked;
  if (!from || !to) return `${successor} cannot become the leader`;
  const handover = { from, to, followers: [from, ...voters.filter((voter) => voter !== to && voter !== asked)] };
  const problem =
    (await missingLinksOf(cluster, verdict, successor)) ?? (await missingDials(health, verdict, handover, log));
  if (problem) return problem;
  const now = await health.ask();
  if (typeof now === "string") return now;
  const isSame = now.leaderId === leaderId && now.voters?.some((voter) => voter.pod.uid === to.pod.uid);
  return isSame ? handover : "the members have changed in the meantime";
}

async function missingDials(
  health: HealthCheck,
  { members }: ClusterHealth,
  { to, followers }: Handover,
  log: DialLog | undefined,
): Promise<string | undefined> {
  const { cluster } = health;
  const meanwhile = (): Promise<unknown> => Promise.all([health.keepValid(), cluster.platform.keepAlive()]);
  const { peerUrls } = members.find(({ id }) => id === to.id)!;
  const failed = await unableToDial(cluster, followers.filter(reportsPeers), { to, peerUrls }, meanwhile, log);
  return failed.length > 0 ? cannotDial(failed.map(({ pod }) => pod.name).sort(), to.pod.name) : undefined;
}

/**
 * One successful dial does not guarantee the next, which may use another DNS server. If that one fails, the previous
 * leader takes over again, which resets every lease to its full TTL. Returns the members that could not dial.
 */
async function handOver(
  cluster: Cluster,
  { from, to, followers }: Handover,
  journal: Pick<Journal, "leads">,
): Promise<string[]> {
  const move = (leader: Voter, successor: Voter): Promise<void> =>
    moveLeaderWithoutDials(cluster, leader, successor, journal);
  await move(from, to);
  const stalled = await notForwarding(cluster, followers);
  if (stalled.length > 0) await move(to, from);
  return stalled;
}
