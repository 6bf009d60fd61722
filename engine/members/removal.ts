import { CALL_DEADLINE_MS, type Cluster, early, lastingProblem } from "../cluster";
import { type LivePod, type Member, tolerate } from "../ports";
import type { HealthCheck } from "./health-check";
import { checkSameData } from "./same-data";
import { keepsQuorumWithout, stopMember } from "./stop";

export interface Leaving extends Pick<Member, "id" | "name" | "isLearner"> {
  /** Absent if the member has no pod, or its machine does not answer. */
  pod: LivePod | undefined;
  /** Whether the cluster's Service sends clients to it. */
  isBehindService?: boolean;
  /** The member whose data the user has chosen to keep. */
  source?: string | undefined;
  /** The voters that leave later, if the health check does not query them. */
  next?: Pick<Leaving, "name" | "pod">[];
}

/**
 * Removes a member from the cluster. A departing voter may be down, but all other voters must be healthy. A voter
 * that serves leaves only if it takes no good data with it. Removing a learner does not affect the quorum.
 *
 * @param pods The pods through which the call may be sent.
 * @returns The reason to wait, or undefined once the member is removed.
 */
export async function removeMember(health: HealthCheck, member: Leaving, pods: LivePod[]): Promise<string | undefined> {
  const { cluster } = health;
  const problem = member.isLearner ? undefined : await prepare(health, member);
  if (problem) return problem;
  health.forget();
  const others = pods.filter(({ name }) => name !== member.name);
  await cluster.askAny(others, (address) => cluster.ports.etcd.removeMember(address, member.id, CALL_DEADLINE_MS));
  return undefined;
}

async function prepare(health: HealthCheck, member: Leaving): Promise<string | undefined> {
  const { id, name, pod, isBehindService, source, next = [] } = member;
  const leads = `${name} has just become the leader`;
  const mayServe = pod?.ready && !pod.terminating;
  const [answered] = mayServe ? await Promise.all([answers(health.cluster, pod), health.ask()]) : [];
  const isServing = mayServe && answered;
  const isStopping = pod?.stopping && isBehindService;
  if (isServing) {
    const groups = await checkSameData(health, { member: name, source, unqueried: [member, ...next] });
    if (typeof groups === "string") return groups;
    const verdict = await health.askWithout(name);
    if (typeof verdict === "string") return verdict;
    if (verdict.leaderId === id) return leads;
    if (!isBehindService || !keepsQuorumWithout(verdict, name)) return undefined;
    if ((await drain(health, pod)) === "leads") return leads;
  } else if (isStopping) await untilStopped(health, pod);
  const verdict = await health.ask(name);
  if (typeof verdict === "string") return verdict;
  // Its pod is recreated after a stop, and may win an election. A leader that we cannot reach has to be removed as it is.
  return (isServing || isStopping) && verdict.leaderId === id ? leads : undefined;
}

/**
 * A removed member fails its clients' requests until its process exits. So stop the pod first: it leaves the Service,
 * and then tells its clients to reconnect. A disruption budget that stays exhausted does not prevent the removal.
 */
async function drain(health: HealthCheck, pod: LivePod): Promise<"stopped" | "leads" | undefined> {
  const { cluster } = health;
  let result: "stopped" | "leads" | undefined;
  await lastingProblem(cluster.ports.clock, async () => {
    const outcome = await stopMember(cluster, { reason: "removal", pod, health });
    if (typeof outcome === "string") return outcome;
    result = outcome.done;
    return undefined;
  });
  if (result === "stopped") await untilStopped(health, pod);
  else health.forget();
  return result;
}

async function untilStopped(health: HealthCheck, pod: LivePod): Promise<void> {
  const { cluster } = health;
  await cluster.wait("ETCD_MEMBERSHIP_BLOCKED", `the clients of ${pod.name} to move to other members`, async () => {
    const [pods, isServing] = await Promise.all([cluster.allPods(), mayHaveClients(cluster, pod)]);
    return isServing && pods.some(({ uid }) => uid === pod.uid) ? "it has not stopped yet" : { done: undefined };
  });
  health.forget();
}

/**
 * etcd closes its client port first, then disconnects its plaintext and TLS clients in turn, and closes its metrics
 * port last. The pod's status shows this only when its replacement is about to start, and never if the node has failed.
 */
async function mayHaveClients(cluster: Cluster, pod: LivePod): Promise<boolean> {
  const metrics = early(cluster.roundTrips(pod).catch(tolerate("no-answer")));
  return (await answers(cluster, pod)) || (await metrics) !== undefined;
}

async function answers(cluster: Cluster, pod: LivePod): Promise<boolean> {
  return (await cluster.status(pod).catch(tolerate("no-answer"))) !== undefined;
}
