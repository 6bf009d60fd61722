import { type EtcdSpec, memberName } from "../../../config";
import { type KubeObservation, ordinalOf } from "../../cluster";
import { pickSuccessor } from "../../members";
import type { PlanStep } from "../../plan";
import type { LivePod, Member } from "../../ports";
import { allSteps } from "../../restarts";

/** A member of the StatefulSet that `migrate` names. */
export interface OldMember {
  id: string;
  name: string;
  /** Ordinal of its pod; -1 if it has none. */
  ordinal: number;
}

/** The state of the old members during their removal. */
export interface OldMembersState {
  members: OldMember[];
  /** Number of pods of the old StatefulSet. */
  pods: number;
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
  /** The new pods, from which the next leader is chosen. */
  candidates?: LivePod[] | undefined;
}

export type OldMemberStep =
  | { kind: "move-leader"; member: string; successor: string }
  /** Removes a member from the cluster, and deletes its pod. */
  | { kind: "remove"; member: string };

/** The members outside this cluster's workload. Members without a pod come first, then the rest by descending ordinal. */
export function oldMembers(members: Member[], pods: LivePod[], spec: EtcdSpec): OldMember[] {
  return members
    .filter((member) => ordinalOf(spec, member) === undefined)
    .map(({ id, name }) => {
      return { id, name: name || id, ordinal: pods.find((pod) => pod.name === name)?.ordinal ?? -1 };
    })
    .sort((a, b) => (a.ordinal < 0 ? -1 : b.ordinal < 0 ? 1 : b.ordinal - a.ordinal));
}

/** The number of replicas that these members need. A StatefulSet deletes its pods from the highest ordinal down. */
export function podsFor(members: OldMember[]): number {
  return Math.max(-1, ...members.map(({ ordinal }) => ordinal)) + 1;
}

/** The next step in removing the old members; undefined if none is left. */
export function nextOldMemberStep(state: OldMembersState, spec: EtcdSpec): OldMemberStep | undefined {
  const { members, pods, leader } = state;
  // Some charts let a removed member rejoin, so delete its pod immediately.
  if (pods > podsFor(members)) return { kind: "remove", member: `${spec.migrate!.statefulSet}-${pods - 1}` };
  const [next] = members;
  if (!next) return undefined;
  const { name: member } = next;
  return leader === member
    ? { kind: "move-leader", member, successor: successorOf(spec, state.candidates) }
    : { kind: "remove", member };
}

/** If the new pods do not exist yet, the first one will be the oldest. */
function successorOf(spec: EtcdSpec, pods: LivePod[] = []): string {
  return pickSuccessor(pods.filter(({ ordinal }) => ordinal < spec.replicas))?.name ?? memberName(spec, 0);
}

function afterStep(state: OldMembersState, step: OldMemberStep): OldMembersState {
  if (step.kind === "move-leader") return { ...state, leader: step.successor };
  const gone = state.members.find(({ name }) => name === step.member);
  const hasPod = !gone || gone.ordinal >= 0;
  return {
    ...state,
    members: state.members.filter((member) => member !== gone),
    pods: hasPod ? state.pods - 1 : state.pods,
  };
}

/** All steps that remove the old members. */
export function planOldMembers(state: OldMembersState, spec: EtcdSpec): PlanStep[] {
  const { steps } = allSteps(state, (at) => nextOldMemberStep(at, spec), afterStep);
  return steps.map((step) => ({ during: "migrate", ...step }));
}

/** The cluster without the old members. */
export function withoutOldMembers(observation: KubeObservation, spec: EtcdSpec): KubeObservation {
  const { members = [], leader } = observation;
  const own = members.filter((member) => ordinalOf(spec, member) !== undefined);
  const isOwn = own.some(({ name }) => name === leader);
  return { ...observation, members: own, leader: isOwn ? leader! : successorOf(spec, observation.pods) };
}
