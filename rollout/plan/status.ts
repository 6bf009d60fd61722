import type { StepReport } from "../ports";
import { displayText } from "./display";
import { doneText } from "./summary";

/** The line that shows what an update does. At 120 columns, Pulumi leaves it as few as 19, so the member and the progress come first. */
export class Status {
  /** The restart that began last, as long as its rolling restart lasts. */
  private restart: (StepReport & { isDone: boolean }) | undefined;

  begun(report: StepReport): string {
    this.restart = report.place && { ...report, isDone: false };
    return this.restart ? this.during("restarting") : withMember(report, displayText(report.step));
  }

  done(report: StepReport): string {
    const { step, count, detail } = report;
    if (count !== this.restart?.count) this.restart = undefined;
    if (!this.restart) return withMember(report, doneText({ ...report, detail: detail || "done" }));
    if (step.kind !== "restart" || step.member !== this.restart.step.member)
      return this.during(doneText({ step, detail }));
    this.restart.isDone = true;
    return this.during(detail || "restarted");
  }

  /** What happens between two steps. */
  during(activity: string): string {
    if (!this.restart) return activity;
    const { step, place, count, isDone } = this.restart;
    return `${step.member} ${place!.turn}/${place!.of}${isDone ? " done" : ""}, round ${count}: ${activity}`;
  }
}

function withMember({ step }: StepReport, text: string): string {
  return step.member ? `${step.member}${step.during ? "," : ":"} ${text}` : text;
}
