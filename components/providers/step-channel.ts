import { channel } from "node:diagnostics_channel";
import { rollingRestartsIn } from "../../engine/driver";
import type { PlanStep, StepReport } from "../../engine/ports";

/** Pulumi gets only text. This channel carries the underlying steps as JSON, for a listener in the same process. */
const STEPS = channel("pulumi-etcd:steps");

/** Lets a listener distinguish an empty plan from a package that publishes nothing to it. */
export function publishStart(): void {
  publish({ isWatching: true });
}

/** The steps of a rolling restart share one object, which JSON cannot express, so each step gets the restart's number. */
export function publishPlan(urn: string, steps: PlanStep[]): void {
  const restarts: PlanStep[][] = rollingRestartsIn(steps);
  const countOf = (step: PlanStep): number | undefined =>
    restarts.findIndex((each) => each.includes(step)) + 1 || undefined;
  publish({ plan: { urn, steps: steps.map((step) => ({ ...step, count: countOf(step) })) } });
}

export function publishProgress(
  { step, place, ...others }: StepReport,
  shown: { isDone: boolean; line: string },
): void {
  publish({ progress: { ...step, ...others, ...shown, turn: place?.turn } });
}

function publish(entry: object): void {
  if (STEPS.hasSubscribers)
    STEPS.publish(JSON.stringify(entry, (key, value) => (key === "password" ? undefined : value)));
}
