import type { PlanStep, RollingRestart, StepReport } from "../ports";
import { displayLabel, displayText, purposeText } from "./display";
import { recordedWords } from "./recorded";

/* A short summary of what an update has done. */

/** One step with its result. */
export function doneText({ step, count, detail }: StepReport): string {
  return `${displayText(step, count)}${detail ? `: ${detail}` : ""}`;
}

/** Consecutive steps with the same value share a line. Undefined for a step whose own text or result matters. */
export function sequenceOf({ step, count, detail }: StepReport): string | undefined {
  if (step.during === "rolling-restart") return `rolling restart ${count}`;
  if (step.kind === "reissue") return `reissue ${detail}`;
  if (step.kind === "restart-application" && !detail) return step.kind;
  return ["users", "scale-up", "scale-down", "replace", "migrate"].find((name) => name === step.during);
}

/** The lines for one sequence. `isCut`: the update failed after these steps. */
export function doneLines(reports: StepReport[], isCut = false): string[] {
  const line = reports.length > 1 && joined(reports, isCut);
  return line ? [line] : reports.map(doneText);
}

function joined(reports: StepReport[], isCut: boolean): string | undefined {
  const { step, count, detail } = reports[0]!;
  const steps = reports.map((each) => each.step);
  const listOf = (name: (step: PlanStep) => string | false): string => steps.map(name).filter(Boolean).join(", ");
  if (step.during === "rolling-restart") {
    const members = listOf((each) => each.kind === "restart" && each.member);
    const label = displayLabel(step, count) ?? "restart";
    return members && `${label}: ${members}${isCut ? "" : achieved(step.rolling)}`;
  }
  if (step.kind === "reissue")
    return `reissue the Certificates ${listOf((each) => each.kind === "reissue" && each.certificate)}${detail ? `: ${detail}` : ""}`;
  if (step.kind === "restart-application")
    return `restart the applications ${listOf((each) => each.kind === "restart-application" && each.application)}`;
  if (step.during === "users") {
    const roles = [...new Set(steps.flatMap((each) => ("role" in each ? each.role : [])))].join(", ");
    const others = listOf((each) => !("role" in each) && recordedWords(each));
    return `users: ${[roles && `update the roles of ${roles}`, others].filter(Boolean).join("; ")}`;
  }
  // After a failure, keep every step, because it matters how far each member got.
  const main = !isCut && listOf((each) => MAIN_CHANGES.includes(each.kind) && recordedWords(each));
  return main ? `${displayLabel(step)}: ${main}` : undefined;
}

const MAIN_CHANGES: PlanStep["kind"][] = ["remove", "delete-volume", "add", "promote"];

function achieved({ reason, of, to }: RollingRestart): string {
  // `trust-new-ca` and `drop-old-ca` also cover restarts without a CA rotation. The trust bundle's lines show which it
  // was.
  if (reason) return reason === "repair" ? ", as a repair" : "";
  return of > 1 ? `; ${purposeText({ kind: "stage", to })}` : "";
}
