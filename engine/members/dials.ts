import { electionTimes } from "../../config";
import { type Cluster, overdue } from "../cluster";
import type { LivePod, Member } from "../ports";
import { awaitCaches, cachedForMs } from "./ages";
import { DialLog, READING_INTERVAL_MS, type Reports } from "./dial-log";
import type { ClusterHealth, Voter } from "./health";
import { namesOf, reportsPeers } from "./links";
import { SustainedCondition } from "./sustained-condition";
import { register, UrlTrial } from "./url-trial";

/* Waits until members can dial one that has a new address. */

/** Twice the longest usual TTL. A link that works in one direction only must not prevent the restart. */
const RESOLVED_WITHIN_MS = 60_000;

/** Members dial a new address within this time after DNS has it. */
const REDIAL_MS = 4000;

/** A peer that has dialled a member counts as active there until the member's own dial times out. */
function dialMs({ spec }: Cluster): number {
  return electionTimes(spec).election + 2000;
}

/** A host keeps its address, so no dial can be hanging on an old one. */
function holdMsFor(cluster: Cluster, { createdAt }: LivePod): number {
  return createdAt === undefined ? 0 : dialMs(cluster);
}

function reports({ pod }: Voter, { id }: Voter): (reports: Reports) => boolean {
  return (all) => all.get(pod.uid)?.peers.includes(id) ?? false;
}

/**
 * Waits until every dialler has dialled the member, and returns those that cannot. Either of two proofs is enough. A
 * dialler reports the member as an active peer for long enough; or it passes a trial with new dials, because a dial that
 * fails late can leave a connected peer marked inactive forever. `meanwhile` must renew the Lease.
 */
export async function unableToDial(
  cluster: Cluster,
  diallers: Voter[],
  { to, peerUrls }: { to: Voter; peerUrls: string[] },
  meanwhile: () => Promise<unknown>,
  log = new DialLog(cluster),
): Promise<Voter[]> {
  const { clock } = cluster.ports;
  const holds = new Map(
    diallers.map((from) => [from, new SustainedCondition(holdMsFor(cluster, to.pod), log.since(reports(from, to)))]),
  );
  const lastTrialAt = clock.monotonic() + cachedForMs(cluster, [to.pod]) + REDIAL_MS;
  let trial = log.trialOf(to.pod);
  let isLastTrial = false;
  const hasPassed = (from: Voter): boolean => (trial?.isValid && trial.hasReached(from, to)) === true;
  const look = async (): Promise<{ done: Voter[] } | string> => {
    const askedAt = clock.monotonic();
    const isReported = async (from: Voter): Promise<boolean> => (await cluster.peers(from.pod)).includes(to.id);
    await Promise.all([
      meanwhile(),
      trial?.isOpen && trial.read(diallers.map(({ pod }) => pod)),
      ...diallers.map((from) => holds.get(from)!.read(askedAt, () => isReported(from))),
    ]);
    const open = diallers.filter((from) => !holds.get(from)!.isOver && !hasPassed(from));
    if (open.length === 0) return { done: [] };
    const silent = open.filter((from) => !holds.get(from)!.hasBegun);
    if (!trial?.isOpen) {
      if (isLastTrial) return { done: open };
      const isLate = clock.monotonic() >= lastTrialAt;
      if (silent.length > 0 || clock.monotonic() >= lastTrialAt + dialMs(cluster)) {
        trial = new UrlTrial(cluster, [await register(cluster, [to.pod], to, peerUrls)], peerUrls.length > 1);
        isLastTrial = isLate;
      }
    }
    return silent.length > 0 ? "DNS may still have its old address" : NOT_STABLE;
  };
  const what = `${namesOf(diallers)} to reach ${to.pod.name}`;
  // The trials end this wait. The deadline is for members that do not answer.
  const deadlineMs = lastTrialAt - clock.monotonic() + RESOLVED_WITHIN_MS;
  const intervalMs = (): number => pauseFor(clock.monotonic(), [...holds.values()]);
  return cluster.wait("ETCD_QUORUM_AT_RISK", what, look, { deadlineMs, intervalMs });
}

/** With two voters, writes pause until the restarted one finds the other, so it must resolve that name before it stops. */
export async function awaitPeerResolvable(
  cluster: Cluster,
  { voters = [] }: ClusterHealth,
  name: string,
): Promise<void> {
  const [member, other] = [voters.find(({ pod }) => pod.name === name), voters.find(({ pod }) => pod.name !== name)];
  if (voters.length !== 2 || !member || !other || !reportsPeers(member)) return;
  const problem = async (): Promise<string | undefined> => {
    const [, peers] = await Promise.all([cluster.platform.keepAlive(), cluster.peers(member.pod)]);
    return peers.includes(other.id) ? undefined : "DNS may still have its old address";
  };
  await awaitResolved(
    cluster,
    `${name} to reach ${other.pod.name}`,
    problem,
    new SustainedCondition(holdMsFor(cluster, other.pod)),
  );
}

/**
 * Waits until every member is reachable by name. Its peers stand in for the clients, whose DNS caches cannot be
 * queried. Waits for a member that is still starting, but leaves one that cannot start to the health check.
 */
export async function awaitNames(cluster: Cluster, log: DialLog): Promise<void> {
  const hold = new SustainedCondition(dialMs(cluster));
  const problem = async (): Promise<string | undefined> => {
    const pods = await cluster.pods();
    const { replicas } = cluster.spec;
    if (replicas < 2 || pods.some(({ exit, missing }) => exit || missing?.length)) return undefined;
    if (pods.filter(({ ready }) => ready).length < replicas) return "not every member is ready";
    const [members, ...peers] = await Promise.all([cluster.members(pods), ...pods.map((pod) => cluster.peers(pod))]);
    const hiddenIn = (reported: string[][]): Member | undefined =>
      members.find(({ id, name }) => pods.some((pod) => pod.name === name) && !reported.flat().includes(id));
    const hidden = hiddenIn(peers);
    // Clients need this time, too, so it counts only while every member is ready.
    const wasReached = (all: Reports): boolean =>
      pods.every(({ uid }) => all.get(uid)?.isReady) && !hiddenIn([...all.values()].map((each) => each.peers));
    hold.beganAt(log.since(wasReached));
    return hidden && `DNS may still have the old address of ${hidden.name}`;
  };
  await awaitResolved(cluster, "clients to be able to reach every member", problem, hold);
  // Peers that dial Services prove nothing about clients that use the pods' names.
  const { stablePeers, stableEndpoints } = cluster.spec.service ?? {};
  if (stablePeers && !stableEndpoints) await awaitCaches(cluster);
}

const NOT_STABLE = "the connections have not been stable for long enough";

async function awaitResolved(
  cluster: Cluster,
  what: string,
  problem: () => Promise<string | undefined>,
  hold: SustainedCondition,
): Promise<void> {
  const { clock } = cluster.ports;
  const look = async (): Promise<{ done: undefined } | string> => {
    let found: string | undefined;
    await hold.read(clock.monotonic(), async () => {
      found = await problem();
      return !found;
    });
    return found ?? (hold.isOver ? { done: undefined } : NOT_STABLE);
  };
  const intervalMs = (): number => pauseFor(clock.monotonic(), [hold]);
  await cluster
    .wait("ETCD_QUORUM_AT_RISK", what, look, { deadlineMs: RESOLVED_WITHIN_MS + hold.ms, intervalMs })
    .catch(overdue);
}

/** The usual pause, or less if the last hold ends before that. */
function pauseFor(now: number, holds: SustainedCondition[]): number {
  const left = Math.max(...holds.map(({ endsAt = Number.POSITIVE_INFINITY }) => endsAt - now));
  return Math.max(1, Math.min(READING_INTERVAL_MS, Math.ceil(left)));
}
