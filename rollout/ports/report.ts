import type { PlanStep } from "./step";

/** A step that has begun or is finished. */
export interface StepReport {
  step: PlanStep;
  /** The number of its rolling restart within the update, from 1. */
  count?: number | undefined;
  /** Of a restart that begins: the member's place in the order, from 1. */
  place?: { turn: number; of: number };
  /** The result of a finished step, such as `serving again after 3.1 s`. */
  detail?: string;
}

export interface ReportPort {
  /** Only steps that take long announce themselves. */
  begin?(report: StepReport): void;
  /** A step is finished. */
  step(report: StepReport): void;
  /** Shows what the update waits for, until the next call. It is not recorded. */
  progress?(line: string): void;
  /** For a line that the user must not miss. */
  warn?(line: string): void;
  /** A warning that ends with code, whose lines are never broken. */
  warnWithCode?(line: string, code: string[]): void;
}
