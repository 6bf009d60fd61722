import { hasPeerService } from "../../config";
import { type Cluster, FatalError, type Journal } from "../cluster";
import type { LivePod } from "../ports";
import { CACHED_MS, cachedForMs, waitOut } from "./ages";
import type { ClusterHealth, Voter } from "./health";
import type { HealthCheck } from "./health-check";
import { allReport, awaitDialled, missingLinksOf, reportsPeers } from "./links";
import { cannotDial, notForwarding } from "./renewals";
import { failedDials, register } from "./url-trial";

/** MoveLeader succeeds quickly or never. Proposals wait for at most this time. */
const DEADLINE_MS = 4000;

/** Once DNS has an address, members have dialled it within this time. */
const REDIAL_MS = 4000;

/**
 * Hands the leadership to a voter that every other one can dial. A proposal in flight may be dropped.
 *
 * @param pod The leader's, if the health check does not ask it.
 * @returns What there is to wait for; undefined if the member does not lead any more.
 */
export async function moveLeader(
  health: HealthCheck,
  step: { member: string; successor: string },
  journal: Journal,
  pod?: LivePod,
): Promise<string | undefined> {
  const { cluster } = health;
  for (let attempt = 1; ; attempt++) {
    const handover = await prepare(health, step, pod).finally(() => health.forget());
    if (typeof handover !== "object") return handover;
    const stalled = await handOver(cluster, handover, journal);
    if (stalled.length === 0) return undefined;
    const reason = `${step.member} has taken the leadership back: ${cannotDial(stalled, step.successor)}`;
    // Each handover may drop writes.
    if (attempt === 2) throw new FatalError("ETCD_QUORUM_AT_RISK", reason);
    cluster.ports.report.progress?.(reason);
    await waitOut(cluster, CACHED_MS);
  }
}

/**
 * The handover alone. That is enough for a leader that stops right afterwards because it cannot dial its peers, if the heir can
 * dial all of them.
 */
export async function moveLeaderWithoutDials(
  cluster: Cluster,
  from: Voter,
  to: Voter,
  journal: Journal,
): Promise<void> {
  await cluster.ports.etcd.moveLeader(await cluster.address(from.pod), to.id, DEADLINE_MS);
  journal.leads(to.pod.name);
}

interface Handover {
  from: Voter;
  to: Voter;
  /** Those that will follow, with the present leader. */
  followers: Voter[];
}

/** Waits until the next leader can take over. Otherwise the result is that of `moveLeader`. */
async function prepare(
  health: HealthCheck,
  { member, successor }: { member: string; successor: string },
  pod: LivePod | undefined,
): Promise<Handover | string | undefined> {
  const { cluster } = health;
  const verdict = await health.ask();
  if (typeof verdict === "string") return verdict;
  if ((verdict.leader ?? member) !== member) return undefined;
  const { voters = [], leaderId } = verdict;
  const [asked, to] = [member, successor].map((name) => voters.find((voter) => voter.pod.name === name));
  const from = pod && leaderId ? { id: leaderId, pod } : asked;
  if (!from || !to) return `${successor} cannot take over`;
  const handover = { from, to, followers: [from, ...voters.filter((voter) => voter !== to && voter !== asked)] };
  const problem =
    (await missingLinksOf(cluster, verdict, successor)) ?? (await missingDials(health, verdict, handover));
  if (problem) return problem;
  const now = await health.ask();
  if (typeof now === "string") return now;
  const isSame = now.leaderId === leaderId && now.voters?.some((voter) => voter.pod.uid === to.pod.uid);
  return isSame ? handover : "the members have changed meanwhile";
}

async function missingDials(
  health: HealthCheck,
  { members }: ClusterHealth,
  { to, followers }: Handover,
): Promise<string | undefined> {
  const { cluster } = health;
  const meanwhile = (): Promise<unknown> => Promise.all([health.ask(), cluster.platform.keepAlive()]);
  const diallers = followers.filter(reportsPeers);
  const { peerUrls } = members.find(({ id }) => id === to.id)!;
  // A Service has no old address, so time would not change what the members report.
  const mayReport = !hasPeerService(cluster.spec, to.pod.ordinal, peerUrls) || (await allReport(cluster, diallers, to));
  if (mayReport && (await awaitDialled(cluster, diallers, to, cachedForMs(cluster, [to.pod]) + REDIAL_MS, meanwhile)))
    return undefined;
  // A late failure of a dial can leave a connected peer inactive for good.
  const failed = await failedDials(
    cluster,
    diallers,
    [await register(cluster, [to.pod], to, peerUrls)],
    peerUrls.length > 1,
  );
  return failed.length > 0 ? cannotDial(failed.map(({ from }) => from.pod.name).sort(), to.pod.name) : undefined;
}

/**
 * An earlier dial does not prove the next one, which may ask another DNS server. If that fails, the former leader takes over
 * again, which gives every lease its full time. Returns those that could not dial.
 */
async function handOver(cluster: Cluster, { from, to, followers }: Handover, journal: Journal): Promise<string[]> {
  const move = (leader: Voter, successor: Voter): Promise<void> =>
    moveLeaderWithoutDials(cluster, leader, successor, journal);
  await move(from, to);
  const stalled = await notForwarding(cluster, followers);
  if (stalled.length > 0) await move(to, from);
  return stalled;
}
