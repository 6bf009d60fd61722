import type { PlanStep } from "../plan";

/** Where a preview prints. */
export interface PlanReport {
  /** `steps`: those that the lines describe. */
  plan(lines: string[], steps?: PlanStep[]): void;
  /** `afterwards`: what the summary of an update says instead. */
  warn(line: string, afterwards?: string): void;
}
