import { memberName } from "../../../config";
import {
  CALL_DEADLINE_MS,
  type Cluster,
  type Corruption,
  FatalError,
  type Journal,
  type KubeCluster,
  ordinalOf,
  readCorruption,
  wordsFor,
} from "../../cluster";
import { admitMember, withAdvice } from "../../data";
import type { LivePod, LiveWorkload, Member } from "../../ports";
import { evaluateGate } from "../../walk";

/** All members and pods at one moment, also those that are being added or have left. */
export interface Members {
  workload: LiveWorkload;
  pods: LivePod[];
  members: Member[];
  /** Name of the leader; absent if it is not known. */
  leader: string | undefined;
  /** Present during the alarm CORRUPT. */
  corruption?: Corruption;
}

export async function readMembers(cluster: Cluster, journal: Journal): Promise<Members> {
  const { ports, spec } = cluster;
  const workload = await cluster.workload();
  if (!workload) throw new FatalError(`${spec.workload.kind} ${spec.name} is gone`);
  const pods = await cluster.allPods();
  const corruption = await readCorruption(cluster, pods);
  if (corruption) return { workload, pods, members: corruption.members, leader: corruption.leader, corruption };
  const members = await cluster.members(pods);
  const { leader: id } = await cluster.askAny(pods, (address) => ports.etcd.status(address, CALL_DEADLINE_MS));
  const leader = members.find((member) => member.id === id)?.name;
  journal.leads(leader);
  return { workload, pods, members, leader };
}

export function memberAt(cluster: Cluster, ordinal: number, members: Member[]): Member | undefined {
  return members.find((member) => ordinalOf(cluster.spec, member) === ordinal);
}

/** Why the gate is shut; undefined if it is open. `exempt`: name of the member that it does not check. */
export async function shutGate(cluster: Cluster, exempt?: string, removed?: string[]): Promise<string | undefined> {
  const { open, reasons } = await evaluateGate(cluster, exempt, [], removed);
  return open ? undefined : reasons.join("; ");
}

/** As `shutGate`, for a replacement. Pods of members that were removed wait for their own. */
export async function shutWithout(cluster: Cluster, replaced: string, members: Member[]): Promise<string | undefined> {
  const ordinals = Array.from({ length: cluster.spec.replicas }, (_, ordinal) => ordinal);
  const removed = ordinals.filter((ordinal) => !memberAt(cluster, ordinal, members));
  const names = removed.map((ordinal) => memberName(cluster.spec, ordinal));
  return shutGate(cluster, replaced, names);
}

/** Lets the process of a new member join the cluster. Returns why it has not joined yet. */
export async function letJoin(
  cluster: KubeCluster,
  ordinal: number,
  { pods, members }: Pick<Members, "pods" | "members">,
): Promise<string> {
  const isAdmitted = await admitMember(cluster, ordinal, members);
  const pod = pods.find((each) => each.ordinal === ordinal);
  // A pod that was there before could not join, and Kubernetes would wait for minutes before the next attempt.
  if (pod && isAdmitted) await cluster.ports.kube.evict(cluster.spec.namespace, pod.name, pod.uid);
  return notJoined(pod);
}

export function notJoined(pod: LivePod | undefined): string {
  return `its process has not joined the cluster yet${pod?.trouble ? ` (${pod.trouble})` : ""}`;
}

/** How far a learner is behind the leader; undefined if it has caught up. */
export async function lagOf(
  cluster: Cluster,
  ordinal: number,
  { pods, leader: name }: Pick<Members, "pods" | "leader">,
): Promise<string | undefined> {
  const learner = pods.find((pod) => pod.ordinal === ordinal);
  const leader = [...pods, ...(await cluster.oldPods())].find((pod) => pod.name === name);
  if (!learner || !leader)
    return `${learner ? "the leader" : memberName(cluster.spec, ordinal)} has no ${wordsFor(cluster.spec).pod}`;
  // A learner gives no tokens, and without one it does not answer. Then only etcd's own check counts.
  if (cluster.spec.auth) return learner.exit ? withAdvice(cluster.spec, learner) : undefined;
  const { raftIndex } = await cluster.status(leader);
  // Its pod is not Ready before its promotion.
  const answer = await cluster.status(learner).catch((error: Error) => error.message);
  if (typeof answer === "string") return withAdvice(cluster.spec, learner, answer);
  const { appliedIndex } = answer;
  return appliedIndex < raftIndex ? `it has applied ${appliedIndex} of the leader's ${raftIndex} entries` : undefined;
}

/** Asks the leader to hand over. Returns why it still leads. */
export async function handOver(
  cluster: Cluster,
  { member, heir }: { member: string; heir: string },
  { pods, members }: Pick<Members, "pods" | "members">,
  pod = pods.find(({ name }) => name === member),
): Promise<string> {
  const next = members.find(({ name }) => name === heir);
  if (!pod || !next) return `${heir} cannot take over`;
  await cluster.moveLeader(pod, next.id);
  return `${member} still leads`;
}
