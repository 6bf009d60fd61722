import { isDeepStrictEqual } from "node:util";
import { displayText, type PlanStep } from "../plan";
import type { ConditionType } from "../ports";
import type { Cluster } from "./cluster";
import type { Journal } from "./journal";
import { watchingMemberProgress } from "./work";

/** A membership change that is applied one step at a time. `Seen`: an observation of the members. */
export interface StepwiseChange<Seen, Step> {
  /** `last`: the previous observation, which shows whom to ask before the pods are known. */
  look(last?: Seen): Promise<Seen>;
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
  let seen = await cluster.retry("the members to answer", () => change.look());
  for (let step = change.next(seen); step; step = change.next(seen))
    seen = await perform(cluster, journal, change, step, seen);
}

/**
 * Retries a step until the cluster shows its result, because etcd's response can be lost or a proposal dropped. The
 * observation that ends one step begins the next.
 */
async function perform<Seen, Step>(
  cluster: Cluster,
  journal: Journal,
  change: StepwiseChange<Seen, Step>,
  step: Step,
  first: Seen,
): Promise<Seen> {
  const planned = change.planStep(step);
  journal.begin(planned);
  let [seen, isFresh] = [first, true];
  const attempt = async (): Promise<{ done: boolean } | string> => {
    if (!isFresh) seen = await change.look(seen);
    isFresh = false;
    const shown = change.shows(seen, step);
    if (shown !== false) return shown === true ? { done: true } : shown;
    const next = change.next(seen);
    // The leader has changed, or somebody else has changed the membership.
    if (!next || !isDeepStrictEqual(change.planStep(next), planned)) return { done: false };
    const awaited = await change.act(seen, step);
    if (awaited !== undefined) return awaited;
    seen = await change.look(seen);
    const result = change.shows(seen, step);
    return result === true ? { done: true } : result || "etcd has accepted the change, but does not show it yet";
  };
  const what = `this step: ${displayText(planned)}`;
  if (await cluster.wait("ETCD_MEMBERSHIP_BLOCKED", what, attempt, watchingMemberProgress(cluster)))
    journal.note(planned, change.conditionOf(step));
  return seen;
}
