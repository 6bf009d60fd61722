import { type HostsCluster, isRegisteredAt, type Journal, ordinalOf, type StepwiseChange } from "../../cluster";
import { HealthCheck, type Members, memberAt, moveLeader, readHealth, readMembers, removeMember } from "../../members";
import type { PlanStep, SizeStep } from "../../plan";
import type { ConditionType, LivePod, Member } from "../../ports";
import type { Place } from "../../requests";
import { sizePlanStep } from "../resize";

/** A member whose host has been removed from the config. */
export interface LeavingMember {
  name: string;
  entry: Member;
  /** Undefined if its machine does not answer. */
  pod: LivePod | undefined;
}

export interface DepartureState {
  leavingMembers: LeavingMember[];
  leader?: string | undefined;
  /** A remaining member that can become the leader. */
  successor?: string | undefined;
}

/** Ignores members that somebody else has added. `dropped`: the hosts that may have been removed from the config. */
export async function readDeparture(
  cluster: HostsCluster,
  dropped: Place[],
  { members, pods, leader }: Pick<Members, "members" | "pods" | "leader">,
): Promise<DepartureState> {
  const leavingMembers: LeavingMember[] = [];
  for (const entry of members.filter((member) => ordinalOf(cluster.spec, member) === undefined)) {
    const host = dropped.find((each) => isRegisteredAt(entry, each));
    if (host) leavingMembers.push({ name: host.name, entry, pod: await cluster.ports.hosts.previousPod(host) });
  }
  return { leavingMembers, leader, successor: pods.find(({ ready }) => ready)?.name };
}

/** Members that are down go first, so that the others keep their quorum. The leader goes last. */
export function nextDeparture({ leavingMembers, leader, successor }: DepartureState): SizeStep | undefined {
  const rank = ({ name, pod }: LeavingMember): number => (name === leader ? 2 : Number(pod?.ready ?? false));
  const [first] = [...leavingMembers].sort((a, b) => rank(a) - rank(b));
  if (!first) return undefined;
  const { name: member, pod } = first;
  return member === leader && pod && successor
    ? { kind: "move-leader", member, successor }
    : { kind: "remove", member };
}

export function afterDeparture(state: DepartureState, step: SizeStep): DepartureState {
  if (step.kind === "move-leader") return { ...state, leader: step.successor };
  return { ...state, leavingMembers: state.leavingMembers.filter(({ name }) => name !== step.member) };
}

/** Checks the health of the remaining members. Hosts without a vote are left out, because they join afterwards. */
export function healthOfStaying(
  cluster: HostsCluster,
  { leavingMembers }: DepartureState,
  members: Member[],
): HealthCheck {
  const joining = cluster.spec.hosts!.members.filter((_, i) => memberAt(cluster, i, members)?.isLearner ?? true);
  const absent = [...joining, ...leavingMembers.map(({ entry }) => entry)].map(({ name }) => name);
  return new HealthCheck(cluster, () => readHealth(cluster, undefined, [], absent));
}

interface Observed extends Members, DepartureState {
  leader: string | undefined;
}

export class Departure implements StepwiseChange<Observed, SizeStep> {
  constructor(
    private readonly cluster: HostsCluster,
    private readonly dropped: Place[],
    private readonly journal: Journal,
  ) {}

  async look(last?: Observed): Promise<Observed> {
    const found = await readMembers(this.cluster, this.journal, last);
    return { ...(await readDeparture(this.cluster, this.dropped, found)), ...found };
  }

  next(look: Observed): SizeStep | undefined {
    return nextDeparture(look);
  }

  planStep(step: SizeStep): PlanStep {
    return sizePlanStep(step);
  }

  conditionOf(): ConditionType {
    return "UpdateDatabase";
  }

  shows({ leavingMembers, leader }: Observed, { kind, member }: SizeStep): boolean {
    return kind === "move-leader" ? leader !== member : !leavingMembers.some(({ name }) => name === member);
  }

  async act(look: Observed, step: SizeStep): Promise<string | undefined> {
    const health = healthOfStaying(this.cluster, look, look.members);
    const { entry, pod } = look.leavingMembers.find(({ name }) => name === step.member)!;
    if (step.kind === "move-leader") return moveLeader(health, step, this.journal, pod);
    return removeMember(health, { ...entry, pod, next: look.leavingMembers }, look.pods);
  }
}
