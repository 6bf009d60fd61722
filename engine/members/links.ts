import { FOREIGN_TEMPLATE, TEMPLATE_HASH } from "../../manifests";
import type { Cluster } from "../cluster";
import { expected } from "../ports";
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
  const texts = missing.map(namesOf);
  return `there is no connection between ${texts.sort().join(", or between ")}. After a restart, a DNS cache can delay it; if this lasts, check DNS and the network between their peer ports`;
}

export function namesOf(voters: Voter[]): string {
  return voters
    .map(({ pod }) => pod.name)
    .sort()
    .join(" and ");
}
