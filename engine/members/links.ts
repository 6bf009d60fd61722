import { electionTimes } from "../../config";
import { FOREIGN_TEMPLATE, TEMPLATE_HASH } from "../../manifests";
import { type Cluster, overdue } from "../cluster";
import { expected } from "../ports";
import { awaitCaches } from "./ages";
import type { ClusterHealth, Voter } from "./health";

/**
 * Agreement on a leader only proves the connections to that leader. Two followers that restarted shortly after each
 * other have no connection until DNS caches drop the old address of one of them.
 */
function followers({ voters = [], leaderId }: ClusterHealth): Voter[] {
  return voters.filter(({ id }) => id !== leaderId);
}

type Pair = [Voter, Voter];

function pairsOf(voters: Voter[]): Pair[] {
  return voters.flatMap((a, index) => voters.slice(index + 1).map((b): Pair => [a, b]));
}

const has = (pair: Pair, name: string): boolean => pair.some(({ pod }) => pod.name === name);

/** Describes the voters that this one is not connected to; undefined if there are none. */
export function missingLinksOf(cluster: Cluster, verdict: ClusterHealth, name: string): Promise<string | undefined> {
  const pairs = pairsOf(followers(verdict)).filter((pair) => has(pair, name));
  return missingLinks(cluster, pairs);
}

/** Describes which of the other voters are not connected to each other; undefined if all are. */
export function missingLinksWithout(
  cluster: Cluster,
  verdict: ClusterHealth,
  name: string,
): Promise<string | undefined> {
  const pairs = pairsOf(followers(verdict)).filter((pair) => !has(pair, name));
  return missingLinks(cluster, pairs);
}

/** A member that somebody else set up may have no metrics port. */
export function reportsPeers({ pod }: Voter): boolean {
  return (pod.annotations[TEMPLATE_HASH] ?? FOREIGN_TEMPLATE) !== FOREIGN_TEMPLATE;
}

/**
 * Messages flow both ways if either member can dial the other, and then only the dialling member reports the
 * connection.
 *
 * A report is not proof: before 3.5.37, 3.6.18 and 3.7.5, etcd keeps reporting a connection that drops packets until
 * TCP times out. So this can only add a reason to wait on top of the health check.
 */
async function missingLinks(cluster: Cluster, pairs: Pair[]): Promise<string | undefined> {
  const asked = [...new Set(pairs.flat())].filter(reportsPeers);
  let peers: string[][];
  try {
    peers = await Promise.all(asked.map((voter) => cluster.peers(voter.pod)));
  } catch (error) {
    return `the connections between the members are not known (${expected(error, "no-answer").message})`;
  }
  const sees = (a: Voter, b: Voter): boolean => peers[asked.indexOf(a)]?.includes(b.id) ?? false;
  const missing = pairs.filter(([a, b]) => [a, b].some(reportsPeers) && !sees(a, b) && !sees(b, a));
  if (missing.length === 0) return undefined;
  const texts = missing.map((pair) =>
    pair
      .map(({ pod }) => pod.name)
      .sort()
      .join(" and "),
  );
  return `there is no connection between ${texts.sort().join(", or between ")}. After a restart, a DNS cache can delay it; if this lasts, check DNS and the network between their peer ports`;
}

/** Twice the longest usual TTL. A link that works in one direction only must not prevent the restart. */
const RESOLVED_WITHIN_MS = 60_000;

/** A peer that has dialled a member counts as active there until the member's own dial times out. */
function dialMs({ spec }: Cluster): number {
  return electionTimes(spec).election + 2000;
}

/** Whether every dialler currently reports the member as an active peer. */
export async function allReport(cluster: Cluster, diallers: Voter[], { id }: Voter): Promise<boolean> {
  return (await Promise.all(diallers.map(({ pod }) => cluster.peers(pod)))).every((ids) => ids.includes(id));
}

/** Waits until every dialler has dialled the member. Returns false on timeout. `meanwhile` must renew the Lease. */
export function awaitDialled(
  cluster: Cluster,
  diallers: Voter[],
  { id, pod }: Voter,
  deadlineMs: number,
  meanwhile: () => Promise<unknown> = () => cluster.platform.keepAlive(),
): Promise<boolean> {
  const problem = async (): Promise<string | undefined> => {
    const [, isReported] = await Promise.all([meanwhile(), allReport(cluster, diallers, { id, pod })]);
    return isReported ? undefined : "DNS may still have its old address";
  };
  const names = diallers.map((each) => each.pod.name).sort();
  // A host keeps its address, so no dial can be hanging on an old one.
  const holdMs = pod.createdAt === undefined ? 0 : dialMs(cluster);
  return awaitResolved(cluster, `${names.join(" and ")} to reach ${pod.name}`, problem, deadlineMs, holdMs);
}

/** With two voters, writes pause until the restarted one finds the other, so it must resolve that name before it stops. */
export async function awaitPeerResolvable(
  cluster: Cluster,
  { voters = [] }: ClusterHealth,
  name: string,
): Promise<void> {
  const [member, other] = [voters.find(({ pod }) => pod.name === name), voters.find(({ pod }) => pod.name !== name)];
  if (voters.length !== 2 || !member || !other || !reportsPeers(member)) return;
  await awaitDialled(cluster, [member], other, RESOLVED_WITHIN_MS);
}

/**
 * Waits until every member is reachable by name. Its peers stand in for the clients, whose DNS caches cannot be
 * queried. Waits for a member that is still starting, but leaves one that cannot start to the health check.
 */
export async function awaitNames(cluster: Cluster): Promise<void> {
  await awaitResolved(cluster, "clients to be able to reach every member", async () => {
    const pods = await cluster.pods();
    const { replicas } = cluster.spec;
    if (replicas < 2 || pods.some(({ exit, missing }) => exit || missing?.length)) return undefined;
    if (pods.filter(({ ready }) => ready).length < replicas) return "not every member is ready";
    const [members, ...peers] = await Promise.all([cluster.members(pods), ...pods.map((pod) => cluster.peers(pod))]);
    const hidden = members.find(({ id, name }) => pods.some((pod) => pod.name === name) && !peers.flat().includes(id));
    return hidden && `DNS may still have the old address of ${hidden.name}`;
  });
  // Peers that dial Services prove nothing about clients that use the pods' names.
  const { stablePeers, stableEndpoints } = cluster.spec.service ?? {};
  if (stablePeers && !stableEndpoints) await awaitCaches(cluster);
}

async function awaitResolved(
  cluster: Cluster,
  what: string,
  problem: () => Promise<string | undefined>,
  deadlineMs = RESOLVED_WITHIN_MS,
  holdMs = dialMs(cluster),
): Promise<boolean> {
  const { clock } = cluster.ports;
  let since: number | undefined;
  const look = async (): Promise<{ done: true } | string> => {
    const [before, askedAt] = [since, clock.monotonic()];
    // Reset first, so that a check that throws also restarts the hold time.
    since = undefined;
    const found = await problem();
    if (found) return found;
    since = before ?? askedAt;
    return askedAt - since >= holdMs ? { done: true } : "the connections have not been stable for long enough";
  };
  const options = { deadlineMs: deadlineMs + holdMs, intervalMs: 500 };
  return (await cluster.wait("ETCD_QUORUM_AT_RISK", what, look, options).catch(overdue)) === true;
}
