import { type EtcdSpec, withoutToken } from "../../../config";
import type { Replacement } from "../../cluster";
import type { VolumeState } from "../../data";
import type { PlanStep, ReplacementStep } from "../../plan";
import { allSteps } from "../../restarts";

/** The member that is being replaced, at one moment. */
export interface ReplacementState {
  member: string;
  /**
   * Its entry in the member list: the `former` member, or the new one, which is `added` as a learner, has `joined`, or
   * is a `voter`. Absent: the former member was removed.
   */
  entry?: "former" | "added" | "joined" | "voter" | undefined;
  volume: VolumeState;
  /** Whether the alarm CORRUPT names the former member. etcd raises it again as long as that is there. */
  isBlamed?: boolean;
  /** The new volume, if the update makes it. */
  storage?: EtcdSpec["storage"] | undefined;
  /** The member that takes over the leadership; absent if the former member does not lead. */
  successor?: string | undefined;
}

/**
 * The next step of a replacement; undefined if the new member has a vote. As with `nextSizeStep`, preview and update both
 * take their steps from here.
 *
 * The volume is deleted as long as nobody is registered: etcd does not start a new member on the data of another one.
 * A volume that the update makes comes after the learner: the pod follows it at once, and would exit if it could not join.
 */
export function nextReplacementStep(state: ReplacementState): ReplacementStep | undefined {
  const { member, entry, volume, storage, successor } = state;
  if (state.isBlamed) return { kind: "disarm", member };
  if (entry === "voter") return undefined;
  if (entry === "former")
    return successor === undefined ? { kind: "remove", member } : { kind: "move-leader", member, successor };
  if (volume === "old") return { kind: "delete-volume", member };
  if (entry === undefined) return { kind: "add", member };
  if (volume === "missing") return { kind: "create-volume", member, storage: storage! };
  return { kind: entry === "added" ? "start" : "promote", member };
}

/** The state after a step. */
function afterStep(state: ReplacementState, { kind }: ReplacementStep): ReplacementState {
  switch (kind) {
    case "disarm":
      return { ...state, isBlamed: false };
    case "move-leader":
      return { ...state, successor: undefined };
    case "remove":
      return { ...state, entry: undefined };
    case "delete-volume":
      return { ...state, volume: state.storage === undefined ? "new" : "missing" };
    case "create-volume":
      return { ...state, volume: "new" };
    case "add":
      return { ...state, entry: "added" };
    case "start":
      return { ...state, entry: "joined" };
    case "promote":
      return { ...state, entry: "voter" };
  }
}

/** All steps that are left. */
export function replacementSteps(observed: ReplacementState): ReplacementStep[] {
  return allSteps(observed, nextReplacementStep, afterStep).steps;
}

/** The member has no vote while it is away, so the others keep their quorum however few they are. */
export function replacementPlanStep(step: ReplacementStep, spec: EtcdSpec, { reason }: Replacement): PlanStep {
  return { during: reason === "new" ? "scale-up" : "replace", ...step, onHosts: spec.hosts !== undefined };
}

/** The step before all others: they begin only when a new volume is known to work. */
export function proofStep({ token, proof }: Replacement): PlanStep {
  return { during: "replace", kind: proof === "due" ? "prove-volume" : "drop-probe", member: withoutToken(token) };
}
