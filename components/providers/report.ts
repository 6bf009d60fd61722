import { wrap, wrapWarning } from "../../config";
import { doneText, type PlanStep, type ReportPort, type StepReport } from "../../rollout";
import { type LogLine, log } from "./engine-log";
import { publishPlan, publishProgress, publishStart } from "./step-channel";
import type { UpdateLog } from "./update-log";

/** Reports to the user what one resource plans and does. `update`: the log that it shares with the others of its cluster. */
export class EngineReport implements ReportPort {
  constructor(
    private readonly urn: string,
    private readonly update?: UpdateLog,
  ) {
    publishStart();
  }

  begin(report: StepReport): void {
    const line = this.update?.begin(report) ?? this.log(doneText(report), { ephemeral: true });
    publishProgress(report, { isDone: false, line });
  }

  step(report: StepReport): void {
    const line = this.update?.step(report) ?? this.log(wrap(doneText(report)));
    publishProgress(report, { isDone: true, line });
  }

  /** Reports a plan in one message, so that no other lines appear in it. `steps`: those that the lines describe. */
  plan(lines: string[], steps: PlanStep[] = []): void {
    if (lines.length > 0) this.log(lines.map((line) => wrap(line)).join("\n"));
    if (steps.length > 0) publishPlan(this.urn, steps);
  }

  /**
   * For lines that need an action of the user. The CLI repeats warnings at the end, which is too late for advice on how to keep
   * clients. The summary then has `afterwards` instead.
   */
  warn(line: string, afterwards?: string): void {
    const ephemeral = afterwards !== undefined && this.update !== undefined;
    if (ephemeral) this.update!.clients.add(afterwards);
    this.log(ephemeral ? line : wrapWarning(line), { severity: "warning", ephemeral });
  }

  warnWithCode(line: string, code: string[]): void {
    this.log([wrapWarning(line), ...code.map((each) => `  ${each}`)].join("\n"), { severity: "warning" });
  }

  /** Shows a line only in a row, until the next line. */
  progress(line: string): void {
    if (this.update) this.update.progress(line);
    else this.log(line, { ephemeral: true });
  }

  private log(message: string, { ephemeral = false, severity = "info" }: Partial<LogLine> = {}): string {
    log({ urn: this.urn, message, severity, ephemeral });
    return message;
  }
}
