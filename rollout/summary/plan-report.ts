/** Where a preview prints. */
export interface PlanReport {
  plan(lines: string[]): void;
  /** `afterwards`: what the summary of an update says instead. */
  warn(line: string, afterwards?: string): void;
}
