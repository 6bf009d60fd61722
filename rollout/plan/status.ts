import type { PlanStep, StepReport } from "../ports";
import { displayText } from "./display";
import { doneText } from "./summary";

/** The line that shows what an update does. At 120 columns, Pulumi leaves it as few as 19, so the member and the progress come first. */
export class Status {
  /** The restart that began last, as long as its rolling restart lasts. */
  private restart: (StepReport & { isDone: boolean }) | undefined;
  /** Another step that has begun, until it is done. */
  private running: PlanStep | undefined;

  /** `planned`: the steps of the update. One that is not among them gets no number. */
  constructor(private readonly planned: PlanStep[] = []) {}

  begun(report: StepReport): string {
    this.restart = report.place && { ...report, isDone: false };
    this.running = report.step;
    return this.during(this.restart ? "restarting" : displayText(report.step));
  }

  done(report: StepReport): string {
    const { step, count, detail } = report;
    this.running = undefined;
    if (count !== this.restart?.count) this.restart = undefined;
    if (!this.restart) return this.placed(step, doneText({ ...report, detail: detail || "done" }));
    if (step.kind !== "restart" || step.member !== this.restart.step.member)
      return this.during(doneText({ step, detail }));
    this.restart.isDone = true;
    return this.during(detail || "restarted");
  }

  /** What happens within a step, or between two. */
  during(activity: string): string {
    if (!this.restart) return this.running ? this.placed(this.running, activity) : activity;
    const { step, place, count, isDone } = this.restart;
    return `${step.member} ${place!.turn}/${place!.of}${isDone ? " done" : ""}, round ${count}: ${activity}`;
  }

  private placed(step: PlanStep, text: string): string {
    const place = [step.member, this.progressAt(step)].filter(Boolean).join(" ");
    return place ? `${place}${step.during ? "," : ":"} ${text}` : text;
  }

  /** The place of a step within its operation, such as a restore or a replacement. */
  private progressAt({ during, kind, member }: PlanStep): string | undefined {
    if (during === undefined || during === "rolling-restart" || during === "users") return undefined;
    const steps = this.planned.filter((each) => each.during === during);
    const index = steps.findIndex((each) => each.kind === kind && each.member === member);
    return index < 0 ? undefined : `step ${index + 1}/${steps.length}`;
  }
}
