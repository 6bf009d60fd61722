import { CALL_DEADLINE_MS, type Cluster } from "../cluster";
import { tolerate } from "../ports";
import type { ClusterHealth, Voter } from "./health";

/*
 * Lease renewals do not go through raft. A follower forwards them by dialling the leader's peer URL, so a working raft
 * connection proves nothing about them.
 */

/** The names of followers that cannot forward a renewal now. Any that does not answer is left to the health check. */
export async function notForwarding(cluster: Cluster, followers: Voter[]): Promise<string[]> {
  const ask = async ({ pod }: Voter): Promise<boolean> =>
    cluster.ports.etcd.forwards(await cluster.address(pod), CALL_DEADLINE_MS);
  const answers = await Promise.all(followers.map((voter) => ask(voter).catch(tolerate("no-answer"))));
  return followers.flatMap(({ pod }, index) => (answers[index] === false ? pod.name : [])).sort();
}

/** Why a member's clients could lose their leases if they moved to the other members; undefined if they would not. */
export async function stalledRenewalsWithout(
  cluster: Cluster,
  { voters = [], leaderId, leader = "the leader" }: ClusterHealth,
  name: string,
): Promise<string | undefined> {
  const staying = voters.filter(({ id, pod }) => id !== leaderId && pod.name !== name);
  const stalled = await notForwarding(cluster, staying);
  if (stalled.length === 0) return undefined;
  // Slow the polling down, because etcd redials without a pause for as long as it is being queried.
  await cluster.ports.clock.sleep(1000);
  return cannotDial(stalled, leader);
}

export function cannotDial(names: string[], leader: string): string {
  return `${names.join(" and ")} cannot dial ${leader}, so leases could not be renewed there. After a restart, a DNS cache can delay that; if it lasts, check DNS and the network between their peer ports`;
}
