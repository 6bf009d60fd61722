import type { PlanStep } from "./step";

/** A step that has started or finished. */
export interface StepReport {
  step: PlanStep;
  /** The 1-based number of the step's rolling restart within the update. */
  count?: number | undefined;
  /** When a restart begins: the member's 1-based position in the restart order. */
  place?: { turn: number; of: number };
  /** The result of a finished step, such as `serving again after 3.1 s`. */
  detail?: string;
}

export interface ReportPort {
  /** Called only for long-running steps. */
  begin?(report: StepReport): void;
  /** A step is finished. */
  step(report: StepReport): void;
  /** Shows what the update is waiting for, until the next call. The line is not recorded. */
  progress?(line: string): void;
  /** A fact about the update that needs no action. */
  inform?(line: string): void;
  /** For a line that asks the user to act. docs/reference/warnings.md lists them. */
  warn?(line: string): void;
  /** A warning that ends with a code snippet, whose lines are never wrapped. */
  warnWithCode?(line: string, code: string[]): void;
}
