import type { Effect, PlanStep } from "../../cluster";
import { type MemberState, nextToRestart, transferee } from "../../walk";

/** The members while they are being defragmented. */
export interface MaintenanceState {
  members: Pick<MemberState, "name" | "ordinal" | "ready" | "voter">[];
  /** Name of the leader; absent if it is not known. */
  leader?: string | undefined;
  /** Number of revisions to keep. */
  keep: number;
  /** Names of the members that are defragmented; absent as long as the history is not compacted. */
  defragmented?: string[] | undefined;
  /** Whether the alarm NOSPACE is raised. */
  isFull: boolean;
}

export type MaintenanceStep =
  | { kind: "compact"; keep: number }
  | { kind: "move-leader"; member: string; heir: string }
  | { kind: "defragment"; member: string }
  | { kind: "disarm" };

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
  const heir = next.name === leader ? transferee(members, next.name) : undefined;
  if (heir) return { kind: "move-leader", member: next.name, heir: heir.name };
  return { kind: "defragment", member: next.name };
}

/** The state after a step. */
export function afterStep(state: MaintenanceState, step: MaintenanceStep): MaintenanceState {
  switch (step.kind) {
    case "compact":
      return { ...state, defragmented: [] };
    case "move-leader":
      return { ...state, leader: step.heir };
    case "defragment":
      return { ...state, defragmented: [...(state.defragmented ?? []), step.member] };
    case "disarm":
      return { ...state, isFull: false };
  }
}

const EFFECTS: Record<MaintenanceStep["kind"], Effect> = {
  compact: "none",
  "move-leader": "none",
  defragment: "unresponsive",
  disarm: "none",
};

export function maintenancePlanStep(step: MaintenanceStep, voters: number): PlanStep {
  return { ...step, voters, effect: EFFECTS[step.kind], text: maintenanceStepText(step) };
}

/** The text of a step. A preview prints it, and an update records it. */
export function maintenanceStepText(step: MaintenanceStep): string {
  return `maintenance: ${textOf(step)}`;
}

function textOf(step: MaintenanceStep): string {
  switch (step.kind) {
    case "compact":
      return step.keep === 0
        ? "compact the whole history"
        : `compact the history, except the last ${step.keep} revisions`;
    case "move-leader":
      return `move leadership from ${step.member} to ${step.heir}`;
    case "defragment":
      return `defragment ${step.member}`;
    case "disarm":
      return "disarm the alarm NOSPACE";
  }
}
