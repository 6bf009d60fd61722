import type { StepPattern } from "./step-pattern";

/** A moment of an update: when it first shows a step that fits one of these patterns. */
export type Moment = StepPattern[];

/** Any of these steps: when it begins if the update shows that, and otherwise when it is done. */
export function atStep(...steps: StepPattern[]): Moment {
  return steps;
}

/** The end of a step that is also shown when it begins. */
export function afterStep(step: StepPattern): Moment {
  return [{ ...step, isDone: true }];
}

/** A finished step of the first or second rolling restart. */
export function inRollingRestart(count: number, kind: "template" | "register-both" | "restart"): Moment {
  return afterStep({ during: "rolling-restart", kind, count });
}

/** The restart of a member has begun. `turn`: its place in the order. */
export function whileRestarting(count: number, turn = 1): Moment {
  return [{ kind: "restart", count, turn, isDone: false }];
}
