import { describeProblem, type EtcdSpec, keyName, MAX_REPLICAS, memberName, problem } from "../../../config";
import { carryOutSteps, FatalError, type Journal, type KubeCluster, overdue, type StepwiseChange } from "../../cluster";
import { markLeft } from "../../data";
import { type ClusterHealth, HealthCheck, moveLeader, NO_SPACE, pickSuccessor, removeMember } from "../../members";
import type { PlanStep } from "../../plan";
import { type ConditionType, type LivePod, type Member, type MemberStatus, tolerate } from "../../ports";
import { hasVoted, ordinalInAnyDomain } from "./resumption";

/** Longer than an election, or the restart of a member. */
const HEALTH_TIMEOUT_MS = 30_000;

interface Observed {
  /** The new pods, then the old ones. */
  pods: LivePod[];
  members: Participant[];
}

/**
 * Aborts a migration by removing the new members, one at a time. Only the old members must be healthy. The usual health
 * check does not apply, because new members that are down or at their quota are a reason to abort.
 */
export class Withdrawal implements StepwiseChange<Observed, WithdrawalStep> {
  constructor(
    private readonly cluster: KubeCluster,
    private readonly journal: Journal,
  ) {}

  async run(): Promise<void> {
    const first = await this.assertSafe();
    if (first && this.next(first)) {
      await carryOutSteps(this.cluster, this.journal, this);
      this.cluster.ports.report.warn?.(abortMessage(this.cluster.spec, oldVoters(first.members)));
    }
    for (let ordinal = 0; ordinal < MAX_REPLICAS; ordinal++)
      await this.cluster.retry("the volumes to be marked", () => markLeft(this.cluster, ordinal));
  }

  /** Returns undefined if no member answers and no new member has ever been a voter. */
  private async assertSafe(): Promise<Observed | undefined> {
    const { cluster } = this;
    const check = async (): Promise<{ done: Observed } | string> => {
      const look = await this.look();
      return (await this.danger(look)) ?? { done: look };
    };
    try {
      return await cluster.wait("ETCD_MIGRATION_BLOCKED", "the old members to be healthy", check, {
        deadlineMs: HEALTH_TIMEOUT_MS,
      });
    } catch (error) {
      const { message } = overdue(error);
      if ((await hasVoted(cluster)) || (await cluster.allPods()).some(({ ready }) => ready))
        throw cannotLeave(cluster.spec, message, "Bring all old members back, and run this again");
      cluster.ports.report.warn?.(
        `${message}. No new member votes. If a learner is left, remove it (etcdctl member list)`,
      );
      return undefined;
    }
  }

  async look(): Promise<Observed> {
    const { cluster } = this;
    // The probes of some charts fail while an alarm is raised, although the member answers.
    const old = (await cluster.oldPods()).map((pod) => ({ ...pod, ready: true }));
    const pods = [...(await cluster.allPods()), ...old];
    const members = (await cluster.members(pods)).map(async (member): Promise<Participant> => {
      const ordinal = ordinalInAnyDomain(cluster.spec, member);
      const name = ordinal === undefined ? member.name || member.id : memberName(cluster.spec, ordinal);
      const pod = pods.find((each) => each.name === name && !each.terminating);
      const status = pod && (await cluster.status(pod).catch(tolerate("no-answer")));
      return { ...member, name, ordinal, status: status?.id === member.id ? status : undefined };
    });
    return { pods, members: await Promise.all(members) };
  }

  /** Why the old members cannot run without the new ones right now. */
  private async danger({ members, pods }: Observed): Promise<string | undefined> {
    if (members.every(({ ordinal, isLearner }) => ordinal === undefined || isLearner)) return undefined;
    const old = oldVoters(members);
    if (old.length === 0) throw onlyCopy(this.cluster.spec);
    const down = old.filter(({ status }) => !status).map(({ name }) => name);
    if (down.length > 0) return `no answer from ${down.join(", ")}`;
    const leader = leaderOf(members);
    if (!leader) return "there is no leader";
    for (const { name } of old) {
      const status = await this.cluster.status(pods.find((pod) => pod.name === name)!);
      const alarm = status.alarms.find((each) => each.name !== NO_SPACE);
      const error = alarm ? `the ${alarm.name} alarm` : status.errors[0];
      if (error) return `${name} reports ${error}`;
      if (status.leader !== leader.id || status.appliedIndex < leader.status!.raftIndex)
        return `${name} is behind the leader`;
    }
    return undefined;
  }

  next(look: Observed): WithdrawalStep | undefined {
    return nextWithdrawalStep(look);
  }

  planStep(step: WithdrawalStep): PlanStep {
    const named = { during: "give-up-migration", member: step.member.name } as const;
    return step.kind === "remove"
      ? { ...named, kind: step.kind }
      : { ...named, kind: step.kind, successor: step.successor.name };
  }

  conditionOf(): ConditionType {
    return "UpdateDatabase";
  }

  shows({ members }: Observed, { kind, member }: WithdrawalStep): boolean {
    return kind === "remove" ? members.every(({ id }) => id !== member.id) : leaderOf(oldVoters(members)) !== undefined;
  }

  async act(look: Observed, step: WithdrawalStep): Promise<string | undefined> {
    const { cluster } = this;
    const health = new HealthCheck(cluster, () => this.verdict(look));
    const { name, ordinal, isLearner } = step.member;
    if (step.kind === "move-leader")
      return moveLeader(health, { member: name, successor: step.successor.name }, this.journal);
    // A learner's PVC is not annotated yet. If this run stops here, no later update may start a new member on its data.
    if (isLearner) await markLeft(cluster, ordinal!);
    const old = look.pods.filter((pod) => oldVoters(look.members).some((voter) => voter.name === pod.name));
    return removeMember(health, { ...step.member, pod: look.pods.find((pod) => pod.name === name) }, old);
  }

  private async verdict(look: Observed): Promise<ClusterHealth> {
    const { members, pods } = look;
    const danger = await this.danger(look);
    const leader = leaderOf(members);
    const following = members.filter(({ isLearner, status }) => !isLearner && leader && status?.leader === leader.id);
    const voters = following.map(({ id, name }) => ({ id, pod: pods.find((pod) => pod.name === name)! }));
    return {
      isHealthy: !danger,
      reasons: danger ? [danger] : [],
      members,
      voters,
      leader: leader?.name,
      leaderId: leader?.id,
    };
  }
}

function abortMessage({ migrate }: EtcdSpec, old: Participant[]): string {
  const names = old.map(({ name }) => name).sort();
  const isFull = old.some(({ status }) => status?.alarms.some(({ name }) => name === NO_SPACE));
  const alarm = isFull ? `. The ${NO_SPACE} alarm is still raised (etcdctl alarm disarm)` : "";
  return `the migration is aborted: StatefulSet ${migrate!.statefulSet} has the data, and all clients must use it. Its members are now: ${names.join(", ")}${alarm}`;
}

export function onlyCopy(spec: EtcdSpec): FatalError {
  const fix = `Finish the migration (${keyName("migrate.removeOld")}, pulumi up): then it is a cluster like any other`;
  return cannotLeave(spec, "the old members have left, so only the new ones have the data", fix);
}

function cannotLeave({ migrate, namespace, name, workload }: EtcdSpec, reason: string, fix: string): FatalError {
  const rule = `the new members keep running, because they cannot leave safely: ${reason}`;
  const force = `To stop them anyway, run \`kubectl -n ${namespace} delete ${workload.kind.toLowerCase()} ${name}\` first; their volumes stay`;
  return new FatalError(
    "ETCD_MIGRATION_BLOCKED",
    describeProblem(problem("migrate.statefulSet", migrate!.statefulSet, rule, `${fix}. ${force}`)),
  );
}

/** An old or new member, while a migration is aborted. */
interface Participant extends Member {
  /** Undefined for an old member. */
  ordinal: number | undefined;
  /** Undefined if the member does not answer or is terminating. */
  status: MemberStatus | undefined;
}

type WithdrawalStep =
  { kind: "move-leader"; member: Participant; successor: Participant } | { kind: "remove"; member: Participant };

function oldVoters(members: Participant[]): Participant[] {
  return members.filter(({ ordinal, isLearner }) => ordinal === undefined && !isLearner);
}

export function leaderOf(members: Participant[]): Participant | undefined {
  return members.find(({ id, status }) => status?.leader === id);
}

/** Members that add nothing to the quorum leave first, then the rest by descending ordinal. */
function nextWithdrawalStep({ members, pods }: Observed): WithdrawalStep | undefined {
  const own = members.filter(({ ordinal }) => ordinal !== undefined).sort((a, b) => b.ordinal! - a.ordinal!);
  const old = oldVoters(members);
  const oldest = pickSuccessor(pods.filter((pod) => old.some(({ name }) => name === pod.name)));
  const [leader, successor] = [leaderOf(own), old.find(({ name }) => name === oldest?.name) ?? old[0]];
  if (leader && successor) return { kind: "move-leader", member: leader, successor };
  const member = own.find(({ isLearner }) => isLearner) ?? own.find(({ status }) => !status) ?? own[0];
  return member && { kind: "remove", member };
}
