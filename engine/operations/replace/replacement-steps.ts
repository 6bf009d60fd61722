import { type EtcdSpec, withoutToken } from "../../../config";
import type { Replacement } from "../../cluster";
import type { VolumeState } from "../../data";
import type { PlanStep, ReplacementStep } from "../../plan";
import { allSteps } from "../../restarts";

/** The state of the member that is being replaced. */
export interface ReplacementState {
  member: string;
  /**
   * Its entry in the member list. `former` is the old member. The new member is first `added` as a learner, then has
   * `joined`, and finally is a `voter`. Absent if the old member was removed and the new one is not added yet.
   */
  entry?: "former" | "added" | "joined" | "voter" | undefined;
  volume: VolumeState;
  /** Whether the CORRUPT alarm names the old member. etcd keeps raising the alarm while that member is in the cluster. */
  isBlamed?: boolean;
  /** The new volume, if the update creates it. */
  storage?: EtcdSpec["storage"] | undefined;
  /** The next leader; absent if the old member is not the leader. */
  successor?: string | undefined;
}

/**
 * The next step of a replacement; undefined once the new member is a voter. As with `nextSizeStep`, both the preview and
 * the update take their steps from here.
 *
 * The volume is deleted while no member is registered, because etcd does not start a new member on another member's data.
 * If the update creates the volume, it adds the learner first, because the pod starts immediately and exits if it cannot
 * join.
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

/** The member has no vote during its replacement, so the others keep their quorum however few they are. */
export function replacementPlanStep(step: ReplacementStep, spec: EtcdSpec, { reason }: Replacement): PlanStep {
  return { during: reason === "new" ? "scale-up" : "replace", ...step, onHosts: spec.hosts !== undefined };
}

/** The first step. The other steps begin only once a new volume is known to work. */
export function proofStep({ token, proof }: Replacement): PlanStep {
  return { during: "replace", kind: proof === "due" ? "prove-volume" : "drop-probe", member: withoutToken(token) };
}
