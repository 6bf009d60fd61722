import type { PlanStep } from "../engine/plan";
import { type Cost, costOf } from "../engine/plan/cost";

/** The restarts among finished steps. Unlike in a plan, a member that a rolling restart takes twice counts twice. */
export function restartsIn(steps: PlanStep[]): number {
  const others = steps.filter(({ kind }) => kind !== "restart");
  return steps.length - others.length + costOf(others).restarts;
}

/** Undefined if an update with so many restarts has kept the promise of its preview. */
export function restartDifference(cost: Pick<Cost, "restarts" | "mayBeMore">, restarts: number): string | undefined {
  if (cost.mayBeMore || cost.restarts === restarts) return undefined;
  return `restarts of members: the preview announced ${cost.restarts}, but the update made ${restarts}`;
}

/** The same for the rolling restarts among the steps of `lastOperation`. */
export function recordedRestartDifference(plan: string[], steps: string[], mayBeMore = false): string | undefined {
  const count = (lines: string[]): number => lines.filter((line) => /: restart \S+$/.test(line)).length;
  const difference = restartDifference({ restarts: count(plan), mayBeMore }, count(steps));
  return difference && `${difference}\n  preview: ${plan.join("; ")}\n  update: ${steps.join("; ")}`;
}
