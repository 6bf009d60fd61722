import { seconds } from "../../e2e/harness/reports/rows";

/** A count and the most that the goal allows. */
export type Count = [name: string, found: number, limit: number];

export interface TimeRow {
  what: string;
  samplesMs: number[];
  reference?: { name: string; ms: number };
  /** The goal for the median. */
  limitMs?: number;
  counts: Count[];
  load?: LoadFigures;
  /** The median of each of `PHASES`, in milliseconds. */
  phases?: number[] | undefined;
}

export interface Losses {
  lostLeases: number;
  lostLeaderships: number;
  /** Repeated events count, too. */
  missedEvents: number;
}

/** Rows that were measured with writes alone have no losses. */
export interface Harm extends Partial<Losses> {
  writes: number;
  /** Of the client without retries, and of the one with them. */
  failedOnce: number;
  failedRetrying: number;
  longestMs: number;
}

export type LoadFigures = Harm & { restarts: number; lost: number; failedApart?: number };

export interface WritesRow {
  what: string;
  outcome: string;
  harm: Harm;
}

export type Row = TimeRow | WritesRow;

export type Result = Row & { commit: string; machine: string };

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

/** A sentence for each. */
export function missedGoals({ what, samplesMs, limitMs = Infinity, counts }: TimeRow): string[] {
  const missed = counts
    .filter(([, found, limit]) => !(found <= limit))
    .map(([name, found, limit]) => `${name}, with ${found} instead of at most ${limit}`);
  const ms = median(samplesMs);
  // Rounded to seconds, a narrow miss would equal its limit.
  const time = seconds(ms) === seconds(limitMs) ? (value: number): string => `${Math.round(value)} ms` : seconds;
  if (!(ms <= limitMs)) missed.push(`time, with ${time(ms)} instead of at most ${time(limitMs)}`);
  return missed.map((goal) => `The row "${what}" misses the goal for ${goal}.`);
}
