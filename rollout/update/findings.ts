import type { Part } from "../action";
import { type Lockout, type PlanStep, recordedText } from "../plan";
import { notesWithoutLeader } from "../restarts";

/** What a preview has found. */
export interface Findings {
  /** Empty if there is nothing to do. */
  steps: PlanStep[];
  notes: string[];
  /** The note that names the present leader. */
  leaderNote?: string;
  /** What the user must see even if there are no steps, and in an update without a preview. */
  warnings?: string[];
  /** Who loses access; absent if nobody does. */
  lockouts?: Lockout[] | undefined;
  /** What clients cannot do even before the update, and why. */
  outage?: string;
  /** Whether the update may have steps that this preview could not see. */
  isPartial?: true;
}

/** The findings of the parts that a preview shows. It has the warnings of all. */
export function findingsOf(shown: Part[], all: Part[]): Findings {
  const lastRestart = shown.findLast(({ place, notes = [] }) => place === "rolling-restart" && notes.length > 0);
  const placed = (parts: Part[]): Part[] => {
    const at = (place: Part["place"]): Part[] => parts.filter((part) => part.place === place);
    return [...at("first"), ...at(undefined), ...(lastRestart ? [lastRestart] : []), ...at("last")];
  };
  const warnings = placed(all).flatMap((part) => part.warnings ?? []);
  const outage = all.find((part) => part.outage)?.outage;
  return {
    steps: shown.flatMap(({ steps = [] }) => steps),
    notes: placed(shown).flatMap(({ notes = [] }) => notes),
    ...(lastRestart?.leaderNote && { leaderNote: lastRestart.leaderNote }),
    ...(warnings.length > 0 && { warnings }),
    ...(outage && { outage }),
  };
}

/** Adds the plan as readable lines. */
export function withPlan<const T extends Findings>(found: T): T & { plan: string[] } {
  return { ...found, plan: found.steps.map(recordedText) };
}

/** Puts more lockouts before those that were found. */
export function withLockouts<T extends Pick<Findings, "lockouts">>(found: T, more?: Pick<Findings, "lockouts">): T {
  return more?.lockouts ? { ...found, lockouts: [...more.lockouts, ...(found.lockouts ?? [])] } : found;
}

/** The plan of a whole update. The first half looks before anything changes, so its leader and its lockouts count. */
export function joinHalves(first: Findings | undefined, second: Findings): Findings {
  if (!first) return second;
  const { lockouts = [], leaderNote = second.leaderNote } = first;
  const further = second.lockouts?.filter(({ kind }) => !lockouts.some((each) => each.kind === kind)) ?? [];
  return {
    steps: [...first.steps, ...second.steps],
    notes: [...new Set([...first.notes, ...(first.leaderNote ? notesWithoutLeader(second) : second.notes)])],
    warnings: [...(first.warnings ?? []), ...(second.warnings ?? [])],
    lockouts: [...lockouts, ...further],
    ...(leaderNote && { leaderNote }),
    ...(second.outage && { outage: second.outage }),
  };
}
