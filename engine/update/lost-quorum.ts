import type { Part, Planning } from "../action";
import { hasKubernetes, refuse } from "../cluster";
import { splitAdvice } from "../members";
import { scaledDownProblems } from "../operations/resize";
import { DESTRUCTIVE, dueSource, type RequestRule, reviewRequests } from "../requests";

/**
 * Throws `Refusal` if no member answers and somebody has scaled the workload down. Pulumi checks each half right before
 * running it, so this precedes any change even in an update without a preview.
 */
export async function refuseScaledDown(planning: Planning, rules: RequestRule[]): Promise<Part> {
  const { observation } = await planning.live();
  const problems = hasKubernetes(observation) ? await scaledDownProblems(observation) : [];
  if (problems.length === 0) return {};
  // A restore scales the workload itself, and needs no member.
  const { request, previous } = planning;
  const review = await reviewRequests(rules, observation, { spec: request.spec, previous }, DESTRUCTIVE);
  if (dueSource(review) === undefined && review.ledger.restoring?.phase === undefined) refuse(problems);
  return {};
}

/** Adds advice about members that run without a leader, unless the plan so far repairs them. */
export async function mentionCutOff(planning: Planning): Promise<Part> {
  const { observation, answers } = await planning.look();
  if (answers || !observation.pods.some(({ running, ready }) => running && !ready)) return {};
  const advice = await splitAdvice(observation.cluster);
  return advice ? { warnings: [advice] } : {};
}
