import { type EtcdSpec, memberName, peerUrl, withoutToken } from "../../config";
import { type MemberTls, peerScheme, type Stage } from "../../manifests";
import { expected, type KubePorts, type LivePod, type LiveWorkload, type Member, type Ports } from "../ports";
import { CALL_DEADLINE_MS, type Cluster, isOnKubernetes } from "./cluster";
import { type Corruption, corruptionText, readCorruption } from "./corruption";
import { tlsOf } from "./credentials";
import { readWorkload } from "./deletion";
import { readReplacement } from "./replacement";
import { readSize, type Size } from "./size";
import { early } from "./wait";

/** The state of the cluster that decisions are based on, read at one moment. */
export interface Observation<P extends Ports = Ports> {
  /** Its spec has the current number of members, and the storage settings of the live workload. */
  cluster: Cluster<P>;
  workload?: LiveWorkload;
  /** Set if the workload's template differs from what an apply would produce, although the hash matches. */
  editedBy?: "somebody" | "admission" | "account" | undefined;
  /** The minor release of Kubernetes; absent on hosts. */
  release?: number | undefined;
  /** Absent if there is no workload. */
  size?: Size;
  pods: LivePod[];
  /** The uids of pods that must restart even if they have the right template; see `Ledger`. */
  mustRestart?: string[] | undefined;
  /** Member list; absent if no member answered. */
  members?: Member[];
  /** The leader's name. Absent if no member answered. */
  leader?: string;
  /** Why no member answered. */
  silence?: string;
  /** The IDs that the `CORRUPT` alarm names, if that alarm is the reason for `silence`. */
  blamed?: string[];
  /** The name of the member that caused the `CORRUPT` alarm, if known for certain. */
  damaged?: string | undefined;
  /** The active alarms, if the cluster answers and has any. */
  alarms?: string[];
  /** TLS settings with which the running members were rendered; absent on a cluster without TLS. */
  liveTls?: MemberTls;
  /**
   * The TLS settings of the last successful update, from the stack's state. Their Secrets are kept until the next
   * update succeeds.
   */
  lastTls?: MemberTls;
}

export type KubeObservation = Observation<KubePorts>;

export function hasKubernetes(observation: Observation): observation is KubeObservation {
  return isOnKubernetes(observation.cluster);
}

/**
 * Reads the state of the cluster. If no member answers, the observation records that. Throws if the API server does not
 * answer.
 */
export async function observe<P extends Ports>(asked: Cluster<P>): Promise<Observation<P>> {
  const listed = early(asked.allPods());
  // Members usually run with the Secrets of the spec.
  const likely = asked.withSpec(asked.spec);
  likely.prefetchCredentials();
  const [workload, release] = await Promise.all([readWorkload(asked), asked.platform.release()]);
  const liveTls = workload && tlsOf(workload);
  const cluster = asked.asRenderedIn(workload);
  if (!workload) return { cluster, release, pods: [] };
  const all = await listed;
  const answer = await askMembers(cluster.orPrefetched(likely), workload, all);
  const size = await readSize(cluster.ports, cluster.spec, workload, answer.members);
  const pods = all.filter(({ ordinal }) => ordinal < size.members).map((pod) => despiteAlarm(pod, answer));
  return {
    cluster: cluster.ofSize(size.members),
    workload,
    release,
    size,
    pods,
    ...(liveTls && { liveTls }),
    ...answer,
  };
}

type Answer = Pick<Observation, "members" | "leader" | "silence" | "blamed" | "damaged" | "alarms">;

async function askMembers(cluster: Cluster, workload: LiveWorkload, pods: LivePod[]): Promise<Answer> {
  try {
    const asked = early(cluster.askAny(pods, (address) => cluster.ports.etcd.status(address, CALL_DEADLINE_MS)));
    const members = await cluster.members(pods);
    const status = await asked;
    const leader = members.find((member) => member.id === status.leader)?.name;
    const alarms = status.alarms.map(({ name }) => name);
    return { members, ...(leader && { leader }), ...(alarms.length > 0 && { alarms }) };
  } catch (error) {
    const { message } = expected(error, "no-answer");
    const corruption = await readCorruption(cluster, pods);
    return corruption ? duringAlarm(cluster, workload, corruption) : { silence: message };
  }
}

/** The members count as answering only when the damaged one is being replaced, because nothing else ends the alarm. */
function duringAlarm({ spec }: Cluster, workload: LiveWorkload, corruption: Corruption): Answer {
  const { members, leader, blamed, damaged } = corruption;
  const isAsked = damaged === withoutToken(spec.rollout.replace ?? "");
  const isBegun = blamed.every((id) => id === readReplacement(workload).replacing?.formerId);
  return { silence: corruptionText(corruption), blamed, damaged, ...((isAsked || isBegun) && { members, leader }) };
}

/** Treat the undamaged members as ready: they can be queried, and become ready once the replacement disarms the alarm. */
function despiteAlarm(pod: LivePod, { members = [], blamed }: Answer): LivePod {
  const isGood = blamed && members.some(({ id, name }) => name === pod.name && !blamed.includes(id));
  return isGood ? { ...pod, ready: true } : pod;
}

/** Predicts the pod of a member once it runs on the workload's template. */
export function comingPod(spec: EtcdSpec, workload: LiveWorkload, ordinal: number): LivePod {
  const { templateAnnotations: annotations, updateRevision: revision } = workload;
  return { name: memberName(spec, ordinal), uid: "", ordinal, revision, annotations, ready: true, terminating: false };
}

/**
 * Predicts the cluster once its first member runs, alone or alongside the members of another StatefulSet. `stage`: the
 * stage that the member starts on. `count`: the number of members that start together.
 */
export function withFirstMember<P extends Ports>(
  observation: Observation<P>,
  stage: Stage,
  others: Member[] = [],
  count = 1,
): Observation<P> {
  const { cluster, workload } = observation;
  const pods = Array.from({ length: count }, (_, ordinal) => comingPod(cluster.spec, workload!, ordinal));
  const own = pods.map(({ name, ordinal }): Member => {
    const peerUrls = [peerUrl(cluster.spec, ordinal, peerScheme(stage))];
    return { id: "", name, peerUrls, clientUrls: [], isLearner: false };
  });
  const size = { members: count, pods: count };
  return { ...observation, cluster: cluster.ofSize(count), size, pods, members: [...others, ...own] };
}

/** The number of voters that keep serving clients, including the old StatefulSet's during a migration. */
export function votersOf({ cluster, members = [] }: Pick<Observation, "cluster" | "members">): number {
  const { replicas } = cluster.spec;
  // A quorum of old members does not help the clients of a Service that has a single pod.
  if (replicas === 1) return 1;
  return members.filter(({ isLearner }) => !isLearner).length || replicas;
}
