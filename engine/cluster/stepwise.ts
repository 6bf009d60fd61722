import { isDeepStrictEqual } from "node:util";
import { displayText, type PlanStep } from "../plan";
import type { ConditionType } from "../ports";
import type { Cluster } from "./cluster";
import type { Journal } from "./journal";
import { watchingMemberProgress } from "./work";

/** A membership change that is applied one step at a time. `Seen`: an observation of the members. */
export interface StepwiseChange<Seen, Step> {
  look(): Promise<Seen>;
  /** The next step; undefined if none is left. */
  next(seen: Seen): Step | undefined;
  planStep(step: Step): PlanStep;
  conditionOf(step: Step): ConditionType;
  /** Whether a step has taken effect. A string means that the step was performed, and says what is left to wait for. */
  shows(seen: Seen, step: Step): boolean | string;
  /** Performs a step. Returns what to wait for, or undefined if the next observation should show the result. */
  act(seen: Seen, step: Step): Promise<string | undefined>;
}

/** Observes the cluster and performs the next step, until no step is left. */
export async function carryOutSteps<Seen, Step>(
  cluster: Cluster,
  journal: Journal,
  change: StepwiseChange<Seen, Step>,
): Promise<void> {
  for (;;) {
    const seen = await cluster.retry("the members to answer", () => change.look());
    const step = change.next(seen);
    if (!step) return;
    await perform(cluster, journal, change, step);
  }
}

/** Retries a step until the cluster shows its result, because etcd's response can be lost or a proposal dropped. */
async function perform<Seen, Step>(
  cluster: Cluster,
  journal: Journal,
  change: StepwiseChange<Seen, Step>,
  step: Step,
): Promise<void> {
  const planned = change.planStep(step);
  journal.begin(planned);
  const look = async (): Promise<{ done: boolean } | string> => {
    const seen = await change.look();
    const shown = change.shows(seen, step);
    if (typeof shown === "string") return shown;
    if (shown) return { done: true };
    const next = change.next(seen);
    // The leader has changed, or somebody else has changed the membership.
    if (!next || !isDeepStrictEqual(change.planStep(next), planned)) return { done: false };
    return (await change.act(seen, step)) ?? "etcd has accepted the change, but does not show it yet";
  };
  const isDone = await cluster.wait(
    "ETCD_MEMBERSHIP_BLOCKED",
    `this step: ${displayText(planned)}`,
    look,
    watchingMemberProgress(cluster),
  );
  if (isDone) journal.note(planned, change.conditionOf(step));
}
