import { wrap, wrapWarning } from "../../config";
import type { ReportPort, StepReport } from "../../rollout";
import { type LogLine, log } from "./engine-log";

/** Reports steps to the user, in the resource's row and in the log. */
export class EngineReport implements ReportPort {
  constructor(private readonly urn: string) {}

  step({ step, shown = step, detail }: StepReport): void {
    this.log(wrap(detail ? `${shown}: ${detail}` : shown));
  }

  /** Reports a plan in one message, so that no other lines appear in it. */
  plan(lines: string[]): void {
    if (lines.length > 0) this.log(lines.map((line) => wrap(line)).join("\n"));
  }

  /** For lines that need an action of the user. The CLI repeats warnings at the end. */
  warn(line: string): void {
    this.log(wrapWarning(line), { severity: "warning" });
  }

  /** Shows a line only in the resource's row, until the next line. It is not wrapped: a row shows only one line. */
  progress(line: string): void {
    this.log(line, { ephemeral: true });
  }

  private log(message: string, { ephemeral = false, severity = "info" }: Partial<LogLine> = {}): void {
    log({ urn: this.urn, message, severity, ephemeral });
  }
}
