import type { MaintenanceStep } from "../../plan";
import { type MemberState, nextToRestart, transferee } from "../../restarts";

/** The members while they are being defragmented. */
export interface MaintenanceState {
  members: Pick<MemberState, "name" | "ordinal" | "ready" | "voter" | "createdAt">[];
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
  /** Number of revisions to keep. */
  keep: number;
  /** Names of the members that are defragmented; absent as long as the history is not compacted. */
  defragmented?: string[] | undefined;
  /** Whether the alarm NOSPACE is raised, and is to be disarmed. */
  isFull: boolean;
}

/**
 * The next step of the maintenance; undefined if it is finished. This function alone defines the order of the steps. A
 * preview applies it repeatedly to the observed state (`afterStep`). An update observes the cluster, does the step, and
 * observes again.
 *
 * A member answers no request while it is defragmented, so the leader comes last, after another one has taken over.
 */
export function nextMaintenanceStep(state: MaintenanceState): MaintenanceStep | undefined {
  const { members, leader, keep, defragmented, isFull } = state;
  if (!defragmented) return { kind: "compact", keep };
  const next = nextToRestart(
    members.filter(({ name }) => !defragmented.includes(name)),
    leader,
  );
  if (!next) return isFull ? { kind: "disarm" } : undefined;
  const successor = next.name === leader ? transferee(members, next.name) : undefined;
  if (successor) return { kind: "move-leader", member: next.name, successor: successor.name };
  return { kind: "defragment", member: next.name };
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
