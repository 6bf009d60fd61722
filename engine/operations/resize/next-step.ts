import { type EtcdSpec, memberName } from "../../../config";
import type { Size } from "../../cluster";
import { pickSuccessor } from "../../members";
import type { PlanStep, SizeStep } from "../../plan";
import type { LivePod } from "../../ports";

/** The state of the members during a resize. */
export interface SizeState extends Size {
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
  /** The pods from which the next leader is chosen. */
  candidates?: LivePod[] | undefined;
}

/**
 * The next step towards the spec's `replicas`; undefined once that size is reached. Only this function defines the order
 * of the steps. A preview applies it repeatedly to the observed state (`afterStep`). An update observes the cluster, runs
 * the step, and observes again.
 *
 * Members are added one at a time, because etcd allows one learner by default. They are removed from the highest ordinal
 * down, because the workload deletes pods in that order.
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
  // The next leader must be a member that stays.
  const successor = pickSuccessor((state.candidates ?? []).filter(({ ordinal }) => ordinal < target))?.name ?? name(0);
  return state.leader === member ? { kind: "move-leader", member, successor } : { kind: "remove", member };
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
      return { ...state, leader: step.successor };
    case "remove":
      return joining ? others : { ...state, members: members - 1 };
    case "stop":
      return { ...state, pods: pods - 1 };
  }
}

export function sizePlanStep(step: SizeStep): PlanStep {
  return { during: ["add", "start", "promote"].includes(step.kind) ? "scale-up" : "scale-down", ...step };
}
