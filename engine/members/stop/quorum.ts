import { TRUST_REVISION } from "../../../manifests";
import { type Cluster, FatalError, isOnHosts, type Journal, refuseForeignTemplate } from "../../cluster";
import { deletedClaim, keepsVolume } from "../../data";
import { needsEveryVoter } from "../../plan";
import { type LivePod, type Ports, type PublicStatus, tolerate } from "../../ports";
import type { ComingStop } from "../../scheduling";
import { cachedForMs, pickSuccessor } from "../ages";
import type { ClusterHealth } from "../health";
import { type HealthCheck, mayVote, votingHealth } from "../health-check";
import { moveLeader, moveLeaderWithoutDials } from "../leadership";
import { proveCutOff } from "./cut-off";
import { type Drain, LEADS, overridesBudget, type Restart, type StopProblem } from "./reasons";

/* The proofs that the cluster can do without a voting member. */

/** Only the ports of an update have this, so nothing else can restart a member. */
export interface StopChecks {
  /** Why the member must keep running for now. */
  whyNotStop(stop: ComingStop): Promise<string | undefined>;
}

/** Runs the slow checks first. The final check takes one round trip, and the stop follows it immediately. */
export async function proveRestart(cluster: Cluster, restart: Restart): Promise<StopProblem> {
  const { reason, pod, workload } = restart;
  const [restartProblem, lastLook] = await Promise.all([
    (cluster.ports as Ports & StopChecks).whyNotStop({
      cluster,
      pod,
      workload,
      isEvicted: !overridesBudget(reason, pod),
    }),
    prepareLook(cluster, restart),
    assertNextUnitRuns(cluster, restart),
  ]);
  const [rejection, keepsData, live] = await Promise.all([lastLook(), keepsVolume(cluster, pod), cluster.workload()]);
  if (!keepsData) {
    const { rule, fix } = deletedClaim(cluster.spec, pod.name);
    throw new FatalError("ETCD_RESTART_BLOCKED", `${rule}. ${fix}`);
  }
  return refuseForeignTemplate(live, workload) ?? restartProblem ?? rejection;
}

/** On hosts, a member that runs is stopped only for a unit that has passed a trial there. */
async function assertNextUnitRuns(cluster: Cluster, { reason, pod }: Restart): Promise<void> {
  if (!isOnHosts(cluster) || reason === "put-back" || !(pod.ready || pod.running)) return;
  const faults = await cluster.ports.hosts.unitFaults(pod.name);
  if (faults.length === 0) return;
  const lines = faults.map(({ rule, fix }) => `${pod.name} was not restarted, because it ${rule}. ${fix}`);
  throw new FatalError("ETCD_RESTART_BLOCKED", lines.join("\n"));
}

async function prepareLook(
  cluster: Cluster,
  { reason, pod, watch, health = votingHealth(cluster) }: Restart,
): Promise<() => Promise<StopProblem>> {
  if (reason === "trust-repair-with-pause") return async () => undefined;
  // A pod's status lags behind its process, so query the process too.
  if (!mayVote(pod) && !(await publicStatusOf(cluster, pod))) return () => proveDown(cluster, pod);
  if (reason === "trust-repair") return () => proveByMetrics(cluster, pod);
  if (reason === "cut-off") return () => proveCutOff(cluster, pod, watch);
  const exempt = pod.ready ? undefined : pod.name;
  const verdict = await (reason === "rejoined" ? askWithoutDials(health, exempt) : health.askWithout(pod.name, exempt));
  return async () => (typeof verdict === "string" ? verdict : proveQuorum(cluster, pod, verdict, true));
}

/**
 * Skips the connection and renewal checks, which members that cannot dial their peers would never pass. Restarted
 * members can dial everybody once DNS has all the addresses.
 */
async function askWithoutDials(health: HealthCheck, exempt: string | undefined): Promise<ClusterHealth | string> {
  const { cluster } = health;
  if (cachedForMs(cluster, await cluster.pods()) > 0) return "DNS may still have the old address of a member";
  return health.ask(exempt);
}

export async function proveDrain(cluster: Cluster, { pod, health }: Drain): Promise<StopProblem> {
  const verdict = await health.askWithout(pod.name);
  return typeof verdict === "string" ? verdict : proveQuorum(cluster, pod, verdict, false);
}

async function proveDown(cluster: Cluster, { name }: LivePod): Promise<StopProblem> {
  const pods = await cluster.allPods();
  return pods.some((pod) => pod.name === name && mayVote(pod)) ? `${name} is running again` : undefined;
}

/** Whether the voters that answered a health check form a majority without this member. */
export function keepsQuorumWithout({ members, voters = [] }: ClusterHealth, name: string): boolean {
  return 2 * voters.filter(({ pod }) => pod.name !== name).length > votersIn(members);
}

function votersIn(members: ClusterHealth["members"]): number {
  return members.filter(({ isLearner }) => !isLearner).length;
}

/** Queries the other voters of a healthy verdict once more. Each must still be running, and follow a leader among them. */
async function proveQuorum(
  cluster: Cluster,
  { name }: LivePod,
  verdict: ClusterHealth,
  mayPause: boolean,
): Promise<StopProblem> {
  if (!keepsQuorumWithout(verdict, name) && !(mayPause && needsEveryVoter(votersIn(verdict.members))))
    return noQuorum(name);
  const others = (verdict.voters ?? []).filter(({ pod }) => pod.name !== name);
  const [pods, statuses] = await Promise.all([
    // A deleted pod keeps answering until its node learns of the deletion, whereas systemd signals etcd at once.
    cluster.platform.recreatesMembers ? cluster.allPods() : undefined,
    Promise.all(others.map(({ pod }) => cluster.status(pod).catch(tolerate("no-answer")))),
  ]);
  const leaders = statuses.map((status) => status?.leader);
  const lost = others.find(
    ({ pod }, index) =>
      pods?.some((now) => now.name === pod.name && (now.terminating || now.uid !== pod.uid)) ||
      !verdict.members.some(({ id }) => id === leaders[index]),
  );
  if (lost) return `${lost.pod.name} has just stopped, or lost its leader`;
  return leaders.every((leader) => others.some(({ id }) => id === leader)) ? undefined : LEADS;
}

/**
 * Members that reject the update's client still answer on their metrics port, and their probes pass only with a leader.
 */
async function proveByMetrics(cluster: Cluster, pod: LivePod): Promise<StopProblem> {
  const isLeader = (await publicStatusOf(cluster, pod))?.leads;
  if (isLeader && (await successorOf(cluster, pod))) return LEADS;
  const [pods, old] = await Promise.all([cluster.pods(), cluster.oldPods()]);
  const serving = pods.filter(({ name, ready, failure }) => name !== pod.name && (ready || failure?.isSidecar));
  const answers = await Promise.all(serving.map((each) => publicStatusOf(cluster, each)));
  const up = answers.filter(Boolean).length + old.filter(({ ready }) => ready).length;
  const voters = cluster.spec.replicas + old.length;
  const hasNoQuorum = !isLeader && !pod.ready && up === 0;
  return 2 * up > voters || needsEveryVoter(voters) || hasNoQuorum ? undefined : noQuorum(pod.name);
}

function noQuorum(name: string): string {
  return `the other members would have no quorum without ${name}`;
}

function publicStatusOf(cluster: Cluster, pod: LivePod): Promise<PublicStatus | undefined> {
  return cluster.publicStatus(pod).catch(tolerate("no-answer"));
}

/** Undefined if there is no other voter, or if the members do not pass the health check. */
async function successorOf(cluster: Cluster, leader: LivePod): Promise<LivePod | undefined> {
  const verdict = await votingHealth(cluster).ask();
  if (typeof verdict === "string") return undefined;
  return pickSuccessor(verdict.voters!.map(({ pod }) => pod).filter(({ name }) => name !== leader.name));
}

/** Transfers leadership. The stop needs a new proof afterwards, so this always returns a reason to wait. */
export async function handOver(cluster: Cluster, restart: Restart, journal: Journal): Promise<string> {
  const { pod } = restart;
  if (restart.reason === "rejoined") return handOverToRestarted(cluster, restart, journal);
  const successor = await successorOf(cluster, pod);
  if (!successor) return `${pod.name} is the leader, and cannot transfer leadership now`;
  return (
    (await moveLeader(votingHealth(cluster), { member: pod.name, successor: successor.name }, journal)) ??
    `${pod.name} was the leader a moment ago`
  );
}

async function handOverToRestarted(cluster: Cluster, { pod, workload }: Restart, journal: Journal): Promise<string> {
  const verdict = await votingHealth(cluster).ask();
  const voters = typeof verdict === "string" ? [] : verdict.voters!;
  const from = voters.find((voter) => voter.pod.name === pod.name);
  const trust = workload.templateAnnotations[TRUST_REVISION];
  // A member on another stage has another template, but can dial everybody if it has the CAs that the leader lacks.
  const trusting = voters.filter((voter) => voter.pod.annotations[TRUST_REVISION] === trust);
  const restarted = voters.find((voter) => voter.pod.revision === workload.updateRevision);
  const to = restarted ?? (pod.annotations[TRUST_REVISION] === trust ? undefined : trusting[0]);
  if (!from || !to) return `${pod.name} is the leader, and cannot transfer leadership now`;
  await moveLeaderWithoutDials(cluster, from, to, journal);
  return `${pod.name} was the leader a moment ago`;
}
