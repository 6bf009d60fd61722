import type { EtcdSpec } from "../../config";
import { lowerQuotaProblems } from "../checks";
import { type Observation, refuse } from "../cluster";
import { DESTRUCTIVE, dueSource, reviewRequests } from "../requests";
import { rulesOf } from "./order";

/**
 * Throws `Refusal` if the data does not fit a lowered quota. Both halves of an update restart members with the new flags, and
 * Pulumi checks each half right before it, also without a preview.
 */
export async function demandQuota(observation: Observation, spec: EtcdSpec, previous?: EtcdSpec): Promise<void> {
  const problems = await lowerQuotaProblems(observation, spec, previous);
  if (problems.length === 0) return;
  // A restore brings other data, and its trial judges the size of that.
  const review = await reviewRequests(rulesOf(observation.cluster), observation, { spec, previous }, DESTRUCTIVE);
  if (dueSource(review) === undefined && review.ledger.restoring?.phase === undefined) refuse(problems);
}
