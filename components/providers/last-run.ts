/** The duration of the last operation, as an estimate for the next one; undefined if it had no restarts. */
export function lastRun({ operation, completedAt, durationMs, restarts = [] }: LastRun): string | undefined {
  const { length } = restarts;
  if (length === 0 || durationMs === undefined || completedAt === undefined) return undefined;
  const seconds = Math.round(durationMs / 1000);
  const kind = operation === "template" ? "restart" : operation;
  return `the last operation (${kind}, ${completedAt.slice(0, 10)}) took ${seconds} s for ${length} restart${length > 1 ? "s" : ""}`;
}

export interface LastRun {
  operation?: string;
  restarts?: unknown[];
  durationMs?: number;
  completedAt?: string;
}
