import { type EtcdSpec, memberName } from "../../../config";
import type { Effect, PlanStep, Size } from "../../cluster";

/** The members while their number is being changed. */
export interface SizeState extends Size {
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
}

export type SizeStep =
  /** Registers a new member as a learner, which has no vote. */
  | { kind: "add"; member: string }
  /** Creates the pod of a new member. */
  | { kind: "start"; member: string }
  /** Gives a vote to a new member that has caught up. */
  | { kind: "promote"; member: string }
  | { kind: "move-leader"; member: string; heir: string }
  | { kind: "remove"; member: string }
  /** Deletes the pod of a member that has left. */
  | { kind: "stop"; member: string };

/**
 * The next step towards the spec's `replicas`; undefined if the members are as many as that. This function alone
 * defines the order of the steps. A preview applies it repeatedly to the observed state (`afterStep`). An update
 * observes the cluster, does the step, and observes again.
 *
 * One member is added at a time, because etcd allows one learner by default. Members leave from the highest ordinal
 * down, because the workload deletes pods in this order.
 */
export function nextSizeStep(state: SizeState, spec: EtcdSpec): SizeStep | undefined {
  const { members, pods, joining } = state;
  const target = spec.replicas;
  const name = (ordinal: number) => memberName(spec, ordinal);
  if (joining) {
    const member = name(joining.ordinal);
    if (joining.ordinal !== members || target <= members) return { kind: "remove", member };
    return { kind: joining.started && pods > joining.ordinal ? "promote" : "start", member };
  }
  if (target > members) return { kind: "add", member: name(members) };
  if (pods > members) return { kind: "stop", member: name(pods - 1) };
  if (target === members) return undefined;
  const member = name(members - 1);
  // A member that stays takes over.
  return state.leader === member ? { kind: "move-leader", member, heir: name(0) } : { kind: "remove", member };
}

/** The state after a step. */
export function afterStep(state: SizeState, step: SizeStep): SizeState {
  const { joining, ...others } = state;
  const { members, pods } = state;
  switch (step.kind) {
    case "add":
      return { ...state, joining: { ordinal: members, started: false } };
    case "start":
      return { ...state, pods: Math.max(pods, members + 1), joining: { ordinal: members, started: true } };
    case "promote":
      return { ...others, members: members + 1 };
    case "move-leader":
      return { ...state, leader: step.heir };
    case "remove":
      return joining ? others : { ...state, members: members - 1 };
    case "stop":
      return { ...state, pods: pods - 1 };
  }
}

/** A member starts before it votes, stops after it has left, and keeps its volume. */
const EFFECTS: Record<SizeStep["kind"], Effect> = {
  add: "none",
  start: "none",
  promote: "none",
  "move-leader": "none",
  remove: "none",
  stop: "none",
};

export function sizePlanStep(step: SizeStep): PlanStep {
  return { ...step, effect: EFFECTS[step.kind], text: sizeStepText(step) };
}

const GROWS: SizeStep["kind"][] = ["add", "start", "promote"];

/** The text of a step. A preview prints it, and an update records it. */
export function sizeStepText(step: SizeStep): string {
  return `${GROWS.includes(step.kind) ? "grow" : "shrink"}: ${textOf(step)}`;
}

function textOf(step: SizeStep): string {
  switch (step.kind) {
    case "add":
      return `add ${step.member} as a learner`;
    case "start":
      return `start ${step.member}`;
    case "promote":
      return `promote ${step.member} to a voter`;
    case "move-leader":
      return `move leadership from ${step.member} to ${step.heir}`;
    case "remove":
      return `remove ${step.member} from the cluster`;
    case "stop":
      return `delete the pod of ${step.member}`;
  }
}
