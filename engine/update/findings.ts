import type { Part } from "../action";
import { type Lockout, type PlanStep, recordedText } from "../plan";
import { notesWithoutLeader } from "../restarts";

/** The results of a preview. */
export interface Findings {
  /** Empty if there is nothing to do. */
  steps: PlanStep[];
  notes: string[];
  /** The note that names the current leader. */
  leaderNote?: string;
  /** Shown even if there are no steps, and in an update without a preview. */
  warnings?: string[];
  /** The clients that lose access; absent if none do. */
  lockouts?: Lockout[] | undefined;
  /** An outage that already affects clients before the update, and its cause. */
  outage?: string;
  /** Whether the first half ends an outage, so that nobody needs to accept a loss of access. */
  isRepair?: true | undefined;
  /** Whether the update may have steps that this preview could not see. */
  isPartial?: true;
  /** Whether a cluster that has lost all its data is created again. */
  isRebuild?: true;
}

/** Collects steps and notes from the parts that the preview shows, and warnings from all parts. */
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

/** Prepends more lockouts to those in `found`. */
export function withLockouts<T extends Pick<Findings, "lockouts">>(found: T, more?: Pick<Findings, "lockouts">): T {
  return more?.lockouts ? { ...found, lockouts: [...more.lockouts, ...(found.lockouts ?? [])] } : found;
}

/** Merges the plans of both halves. The first half observes the unchanged cluster, so its leader and lockouts win. */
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
    ...(first.isRepair && { isRepair: true }),
    ...(second.outage && { outage: second.outage }),
  };
}
