/** A count and the most that the goal allows. */
export type Count = [name: string, found: number, limit: number];

export interface TimeRow {
  what: string;
  samplesMs: number[];
  connections: number;
  reference?: { name: string; ms: number };
  goal?: { text: string; limitMs: number };
  counts: Count[];
}

export interface Harm {
  writes: number;
  failed: { go: number; node: number };
  longestMs: number;
  withoutQuorumMs: number;
}

export interface WritesRow {
  what: string;
  outcome: string;
  harm: Harm;
}

export interface ProfileRow {
  what: string;
  phasesMs: [before: number, restarting: number, between: number, after: number];
}

/** A step of an update, as the update has timed it. */
export interface StepRow {
  what: string;
  stepMs: number;
}

export type Row = TimeRow | WritesRow | ProfileRow | StepRow;

/** A row, and when and where it was measured. */
export type Result = Row & { run: string };

/** Replaces the result with the same name, and keeps all others. */
export function merge(results: Result[], latest: Result): Result[] {
  const others = results.filter(({ what }) => what !== latest.what);
  return [...others, latest].sort((a, b) => a.what.localeCompare(b.what, "en", { numeric: true }));
}

export function median(values: number[]): number {
  if (values.length === 0) throw new Error("nothing was measured");
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}

export function verdict({ samplesMs, goal, counts }: TimeRow): string {
  const checks: Count[] = goal ? [["time", median(samplesMs), goal.limitMs], ...counts] : counts;
  if (checks.length === 0) return "no goal";
  const missed = checks.filter(([, found, limit]) => !(found <= limit)).map(([name]) => name);
  return missed.length > 0 ? `missed: ${missed.join(", ")}` : "met";
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
