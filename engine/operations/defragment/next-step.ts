import type { MaintenanceStep } from "../../plan";
import { handoverBefore, type MemberState, nextToRestart } from "../../restarts";

/** The state of the members during a defragmentation. */
export interface MaintenanceState {
  members: Pick<MemberState, "name" | "ordinal" | "ready" | "voter" | "createdAt">[];
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
  /** The members whose data differs from the majority's. */
  odd?: string[];
  /** Number of revisions to keep. */
  keep: number;
  /** Names of the members that have been defragmented; absent until the history is compacted. */
  defragmented?: string[] | undefined;
  /** Whether the NOSPACE alarm is raised and should be disarmed. */
  isFull: boolean;
}

/**
 * The next maintenance step, or undefined if none is left. Only this function defines the order of the steps. A preview
 * applies it repeatedly to the observed state (`afterStep`). An update observes the cluster, runs the step, and observes
 * again.
 *
 * A member serves no requests while it is defragmented, so the leader comes last, after it has transferred the
 * leadership.
 */
export function nextMaintenanceStep(state: MaintenanceState): MaintenanceStep | undefined {
  const { members, leader, keep, defragmented, isFull } = state;
  if (!defragmented) return { kind: "compact", keep };
  const next = nextToRestart(
    members.filter(({ name }) => !defragmented.includes(name)),
    leader,
  );
  if (!next) return isFull ? { kind: "disarm" } : undefined;
  return handoverBefore(next, members, leader, state.odd) ?? { kind: "defragment", member: next.name };
}

/** The state after a step. */
export function afterStep(state: MaintenanceState, step: MaintenanceStep): MaintenanceState {
  switch (step.kind) {
    case "compact":
      return { ...state, defragmented: [] };
    case "move-leader":
      return { ...state, leader: step.successor };
    case "defragment":
      return { ...state, defragmented: [...(state.defragmented ?? []), step.member] };
    case "disarm":
      return { ...state, isFull: false };
  }
}
