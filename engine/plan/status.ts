import type { PlanStep, StepReport } from "../ports";
import { displayText, rollingRestartsIn } from "./display";
import { doneText } from "./summary";

const SUFFIXES = ["th", "st", "nd", "rd"];

/** An update has fewer than 21 rolling restarts. */
const ordinal = (count: number): string => `${count}${SUFFIXES[count] ?? "th"}`;

/**
 * The status line of an update. In a 120-column terminal, Pulumi leaves as few as 19 columns for it, so the member and
 * the progress come first.
 */
export class Status {
  /** The most recently started restart. Kept until its rolling restart ends. */
  private restart: (StepReport & { isDone: boolean }) | undefined;
  /** The step in progress, if any. */
  private running: PlanStep | undefined;

  /** `planned`: the steps of the update. An unplanned step gets no number. */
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

  /** The line for an activity within a step or between two steps. */
  during(activity: string): string {
    if (!this.restart) return this.running ? this.placed(this.running, activity) : activity;
    const { step, place, isDone } = this.restart;
    return `${step.member} ${place!.turn}/${place!.of}${isDone ? " done" : ""}, ${this.nameOf(this.restart)}: ${activity}`;
  }

  /** An update's only rolling restart has no number: after an interruption, "1st" would suggest that it starts over. */
  private nameOf({ step, count = 1 }: StepReport): string {
    // The rest of a CA rotation is planned only after this rolling restart.
    const isFollowed = step.during === "rolling-restart" && step.rolling.reason === "trust-new-ca";
    const hasOthers = count > 1 || isFollowed || rollingRestartsIn(this.planned).length > 1;
    return hasOthers ? `${ordinal(count)} rolling restart` : "rolling restart";
  }

  private placed(step: PlanStep, text: string): string {
    const place = [step.member, this.progressAt(step)].filter(Boolean).join(" ");
    return place ? `${place}${step.during ? "," : ":"} ${text}` : text;
  }

  /** The position of a step within its operation, such as a restore or a replacement. */
  private progressAt({ during, kind, member }: PlanStep): string | undefined {
    if (during === undefined || during === "rolling-restart" || during === "users") return undefined;
    const steps = this.planned.filter((each) => each.during === during);
    const index = steps.findIndex((each) => each.kind === kind && each.member === member);
    return index < 0 ? undefined : `step ${index + 1}/${steps.length}`;
  }
}
