import { keyName, memberName, peerUrl } from "../../config";
import { type Cluster, CORRUPT, corruptionText, early, type Observation, ordinalOf, readCorruption } from "../cluster";
import { expected, type LivePod, type LiveWorkload, type Member, type MemberStatus } from "../ports";
import { causeLines } from "./causes";

/** A voter that has answered. */
export interface Voter {
  id: string;
  pod: LivePod;
  status?: MemberStatus;
}

export interface ClusterHealth {
  isHealthy: boolean;
  /** Why the cluster is not healthy, one line for each reason, with the member's name. */
  reasons: string[];
  /** The alarms among those reasons. Each has one line in `reasons`. */
  alarms?: string[];
  members: Member[];
  /** Name of the leader. */
  leader?: string;
  leaderId?: string;
  /** The leader and the voters that follow it, limited to those that were queried. */
  voters?: Voter[];
  /** Whether the CORRUPT alarm is raised, which lasts until somebody intervenes. */
  isCorrupt?: boolean;
  /** The objects behind this verdict, so that callers need not read them again. Always set on a healthy verdict. */
  seen?: { workload: LiveWorkload; pods: LivePod[] };
}

interface Question {
  exempt: string | undefined;
  tolerated: string[];
  removed: string[];
  /** The member list, if the caller has already requested it. */
  listed: Promise<Member[]> | undefined;
}

/** The alarm of a member whose database has reached its quota. Until it is disarmed, etcd accepts no writes. */
export const NO_SPACE = "NOSPACE";

/**
 * The checks that must pass before the next member restarts. The controller must have seen the newest template, and
 * every member except `exempt` must be Ready. Each voter is queried on its own client port: all must agree on leader
 * and term, report no alarm, and have applied the entries that the leader had at the first query.
 *
 * Ready pods are not enough: a Ready member may serve no requests for several seconds.
 *
 * `tolerated` lists alarms to ignore. `removed` names additional pods that need not be Ready because they are not
 * members, and additional members that are leaving. `seen` is the caller's observation, so that the verdict describes
 * the same moment.
 */
export async function readHealth(
  cluster: Cluster,
  exempt?: string,
  tolerated: string[] = [],
  removed: string[] = [],
  seen?: Pick<Observation, "workload" | "pods"> & { members?: Promise<Member[]> },
): Promise<ClusterHealth> {
  const [workload, pods] = seen ? [seen.workload, seen.pods] : await Promise.all([cluster.workload(), cluster.pods()]);
  if (!workload) return unhealthy([`${cluster.platform.words.workload} does not exist`]);
  if (workload.observedGeneration < workload.generation)
    return unhealthy([`${workload.kind} ${cluster.spec.name}: its controller has not seen the newest settings yet`]);
  return {
    ...(await checkMembers(cluster, pods, {
      exempt,
      tolerated: [...tolerated, ...cluster.tolerated],
      removed,
      listed: seen?.members,
    })),
    seen: { workload, pods },
  };
}

async function checkMembers(cluster: Cluster, pods: LivePod[], question: Question): Promise<ClusterHealth> {
  const corruption = await readCorruption(cluster, pods);
  if (corruption) return { ...unhealthy([corruptionText(corruption)]), alarms: [CORRUPT], isCorrupt: true };
  const podReasons = unreadyPods(cluster, pods, [question.exempt, ...question.removed]);
  if (podReasons.length > 0) return unhealthy(podReasons);
  try {
    return await checkVoters(cluster, pods, question);
  } catch (error) {
    return unhealthy([`the cluster did not answer: ${expected(error, "no-answer").message}`]);
  }
}

/** What each alarm means, and how to clear it. etcd never clears an alarm by itself. */
function alarmAdvice(): Record<string, string> {
  return {
    NOSPACE: ` (writes are rejected: a new value of ${keyName("maintenance.defragment")} frees space and disarms the alarm, and so does a larger ${keyName("settings.quota")})`,
    CORRUPT:
      " (the data of a member differs: `etcdctl endpoint hashkv --cluster` shows which. Run `etcdctl alarm disarm`, then replace that member)",
  };
}

function raised(alarm: string): string {
  const advice = alarmAdvice()[alarm];
  return advice ? `the ${alarm} alarm is raised${advice}` : `alarm ${alarm} is raised`;
}

function unhealthy(reasons: string[]): ClusterHealth {
  return { isHealthy: false, reasons, members: [] };
}

export function unreadyPods(cluster: Cluster, pods: LivePod[], exempt: (string | undefined)[]): string[] {
  const reasons: string[] = [];
  const unready: LivePod[] = [];
  for (let ordinal = 0; ordinal < cluster.spec.replicas; ordinal++) {
    const name = memberName(cluster.spec, ordinal);
    if (exempt.includes(name)) continue;
    const pod = pods.find((candidate) => candidate.ordinal === ordinal);
    if (!pod) reasons.push(`${name}: ${cluster.platform.words.notStarted}`);
    else if (pod.terminating) reasons.push(`${name}: is terminating`);
    else if (!pod.ready) unready.push(pod);
  }
  return [...causeLines(cluster, unready), ...reasons];
}

async function checkVoters(
  cluster: Cluster,
  pods: LivePod[],
  { exempt, tolerated, removed, listed }: Question,
): Promise<ClusterHealth> {
  const reachable = pods.filter((pod) => pod.name !== exempt);
  const old = await cluster.oldPods();
  // If the only member is exempt, there is nobody to query.
  if (reachable.length + old.length === 0) return { isHealthy: true, reasons: [], members: [] };
  // Send the three queries in parallel. A response that turns out not to matter is never awaited.
  const statuses = new Map([...old, ...reachable].map((pod) => [pod, early(cluster.status(pod))]));
  const alarms = early(cluster.alarms(reachable));
  const members = await (listed ?? cluster.members(reachable));
  const voters = members.filter((member) => !member.isLearner);
  const named = voters.map((voter) => ({
    voter,
    pod: podOf(cluster, voter, pods) ?? old.find(({ name }) => name === voter.name),
  }));
  // A departing member needs no pod, and nothing will start one for a member whose machine is new.
  const leaves = (voter: Member) =>
    removed.includes(voter.name) ||
    (voter.name === exempt && (!cluster.platform.recreatesMembers || ordinalOf(cluster.spec, voter) === undefined));
  const missing = named.filter(({ pod, voter }) => !pod && !leaves(voter));
  const reasons = missing.map(({ voter }) => `voter ${voter.name || voter.id}: has no ${cluster.platform.words.pod}`);
  const asked = named.flatMap(({ pod }) => (pod && pod.name !== exempt ? [pod] : []));
  const first = await awaitStatuses(asked, statuses, reasons);
  const leader = agree(first, reasons);
  const untolerated = (names: string[]): string[] => [...new Set(names)].filter((name) => !tolerated.includes(name));
  const reported = untolerated(first.flatMap(({ status }) => status.alarms.map(({ name }) => name)));
  reasons.push(...reported.map(raised));
  if (reasons.length > 0 || !leader) return { isHealthy: false, reasons, members, alarms: reported };
  const commit = first.find(({ status }) => status.id === leader)?.status.raftIndex ?? 0n;
  await checkCaughtUp(cluster, first, commit, reasons);
  const active = untolerated(await alarms);
  reasons.push(...active.map(raised));
  const leaderName = named.find(({ voter }) => voter.id === leader)?.pod?.name;
  const found = { members, leaderId: leader, voters: first.map(({ pod, status }) => ({ id: status.id, pod, status })) };
  return {
    isHealthy: reasons.length === 0,
    reasons,
    alarms: active,
    ...found,
    ...(leaderName && { leader: leaderName }),
  };
}

/**
 * Finds the pod of a member. A member that has not started yet has no name in the member list, but its URL contains the
 * name of its pod.
 */
function podOf(cluster: Cluster, member: Member, pods: LivePod[]): LivePod | undefined {
  return pods.find(
    (pod) =>
      pod.name === member.name ||
      (["http", "https"] as const).some((scheme) =>
        member.peerUrls.includes(peerUrl(cluster.spec, pod.ordinal, scheme)),
      ),
  );
}

interface Answer {
  pod: LivePod;
  status: MemberStatus;
}

async function awaitStatuses(
  pods: LivePod[],
  statuses: Map<LivePod, Promise<MemberStatus>>,
  reasons: string[],
): Promise<Answer[]> {
  const answers = await Promise.all(
    pods.map(async (pod) => {
      try {
        return { pod, status: await statuses.get(pod)! };
      } catch (error) {
        reasons.push(`${pod.name}: does not answer on its client port (${expected(error, "no-answer").message})`);
        return undefined;
      }
    }),
  );
  return answers.filter((answer) => answer !== undefined);
}

/** All voters must report the same leader and term, and no error. Returns the leader's member ID. */
function agree(answers: Answer[], reasons: string[]): string | undefined {
  const [head] = answers;
  if (!head) return undefined;
  for (const { pod, status } of answers) {
    if (/^0*$/.test(status.leader)) reasons.push(`${pod.name}: sees no leader`);
    else if (status.leader !== head.status.leader || status.term !== head.status.term) {
      reasons.push(`${pod.name} and ${head.pod.name} disagree on leader or term`);
    }
    reasons.push(...status.errors.map((error) => `${pod.name}: reports ${error}`));
  }
  return head.status.leader;
}

async function checkCaughtUp(cluster: Cluster, answers: Answer[], commit: bigint, reasons: string[]): Promise<void> {
  const behind = answers.filter(({ status }) => status.appliedIndex < commit);
  await Promise.all(
    behind.map(async ({ pod }) => {
      const { appliedIndex } = await cluster.status(pod);
      if (appliedIndex < commit)
        reasons.push(`${pod.name}: has applied ${appliedIndex} of the leader's ${commit} entries`);
    }),
  );
}
