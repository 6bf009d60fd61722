import type { Cluster } from "../../cluster";
import type { LivePod } from "../../ports";
import { LeaderWatch, mayHideQuorum } from "../leaderless";
import type { StopProblem } from "./reasons";

/**
 * Proves that a running member is not part of a quorum. Only the member itself can prove this: one that is silent, or
 * whose pod is not ready, may still serve clients. The others must show that they have a leader without it, or that
 * there is no leader.
 */
export async function proveCutOff(
  cluster: Cluster,
  { name, uid }: LivePod,
  watch = new LeaderWatch(cluster),
): Promise<StopProblem> {
  const report = await watch.look();
  if (!report.cutOff.some((pod) => pod.name === name && pod.uid === uid))
    return `${name} has not been without a leader for long enough`;
  if (!mayHideQuorum(report)) return undefined;
  return `${report.silent.map((pod) => pod.name).join(", ")} do not answer, and may have a quorum`;
}
