import type { Timeline } from "../state/outputs";

/** The duration of the last operation, as an estimate for the next one; undefined if it had no restarts. */
export function lastRun({ operation, completedAt, __timeline, ...own }: LastRun): string | undefined {
  // In records from earlier releases, TrustBundle's rolling restart appears only in the timeline, if at all.
  const steps = __timeline?.steps ?? [];
  const restarts = Math.max(steps.filter(({ restart }) => restart).length, own.restarts?.length ?? 0);
  if (restarts === 0 || own.durationMs === undefined || completedAt === undefined) return undefined;
  const wholeMs = steps[0] ? Date.parse(completedAt) - Date.parse(steps[0].startedAt) : own.durationMs;
  const seconds = Math.round(wholeMs / 1000);
  const kind = operation === "template" ? "restart" : operation;
  return `the last operation (${kind}, ${completedAt.slice(0, 10)}) took ${seconds} s for ${restarts} restart${restarts > 1 ? "s" : ""}`;
}

export interface LastRun {
  operation?: string;
  restarts?: unknown[];
  durationMs?: number;
  completedAt?: string;
  __timeline?: Timeline;
}
