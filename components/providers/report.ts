import { wrap, wrapWarning } from "../../config";
import { doneText } from "../../engine/driver";
import type { PlanStep, ReportPort, StepReport } from "../../engine/ports";
import { type LogLine, log } from "./engine-log";
import { publishPlan, publishProgress, publishStart } from "./step-channel";
import type { UpdateLog } from "./update-log";

/** Reports one resource's plan and progress to the user. `update`: the log shared by all resources of the cluster. */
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

  /** Reports a plan as one message, so that no other lines interleave. `steps`: the steps that the lines describe. */
  plan(lines: string[], steps: PlanStep[] = []): void {
    if (lines.length > 0) this.keep(lines.map((line) => wrap(line)).join("\n"), "info");
    if (steps.length > 0) publishPlan(this.urn, steps);
  }

  /** For lines that the user must act on. */
  warn(line: string): void {
    if (!this.update?.hasWarned(line)) this.keep(wrapWarning(line), "warning");
  }

  warnWithCode(line: string, code: string[]): void {
    this.keep([wrapWarning(line), ...code.map((each) => `  ${each}`)].join("\n"), "warning");
  }

  /** Stays in the resource's row while the command waits for the user. */
  prompt(line: string): void {
    this.log(wrapWarning(line), { severity: "warning" });
  }

  inform(line: string): void {
    if (this.update) this.update.inform(line);
    else this.plan([line]);
  }

  /** Shows a line only in the status row, until the next line replaces it. */
  progress(line: string): void {
    if (this.update) this.update.progress(line);
    else this.log(line, { ephemeral: true });
  }

  /** Without a terminal, Pulumi prints a row's last message again whenever the row changes. An empty one ends that. */
  private keep(message: string, severity: LogLine["severity"]): void {
    this.log(message, { severity });
    this.log("", { ephemeral: true });
  }

  private log(message: string, { ephemeral = false, severity = "info" }: Partial<LogLine> = {}): string {
    log({ urn: this.urn, message, severity, ephemeral });
    return message;
  }
}
