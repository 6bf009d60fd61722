import type { PlanStep } from "../plan";

/** Where a preview prints. */
export interface PlanReport {
  /** `steps`: the steps that the lines describe. */
  plan(lines: string[], steps?: PlanStep[]): void;
  /** `afterwards`: the text that replaces the warning in the summary of an update. */
  warn(line: string, afterwards?: string): void;
}
