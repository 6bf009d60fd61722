import { type PlanStep, textsOf } from "../cluster";

/** What a preview has found. */
export interface Findings {
  /** Empty if there is nothing to do. */
  steps: PlanStep[];
  notes: string[];
  /** The one of the notes that names the present leader. */
  leaderNote?: string;
  /** What the user must see even if there are no steps, and in an update without a preview. */
  warnings?: string[];
}

/** Adds the plan as readable lines. */
export function withPlan<const T extends Findings>(found: T): T & { plan: string[] } {
  return { ...found, plan: textsOf(found.steps) };
}

/** For notes that are read when another member may lead. */
export function notesWithoutLeader({ notes, leaderNote }: Pick<Findings, "notes" | "leaderNote">): string[] {
  return notes.filter((note) => note !== leaderNote);
}
