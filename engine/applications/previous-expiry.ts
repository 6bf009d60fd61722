import type { LeafFile } from "./loaded";
import type { ApplicationPod } from "./workloads";

/** The certificate that the pod loaded is gone, so estimate its expiry by counting back whole renewal periods. */
export function estimatePreviousExpiry(
  { createdAt, starts }: Pick<ApplicationPod, "createdAt" | "starts">,
  file: LeafFile,
  known: number | undefined,
): number {
  const [from, to] = [file.leaf.validFromDate.getTime(), file.leaf.validToDate.getTime()];
  const period = known ?? ((to - from) * 2) / 3;
  const counted = to - Math.max(1, Math.ceil((file.writtenAt - createdAt) / period)) * period;
  // No certificate is older than its Secret, but a pod may have read a Secret that was deleted since.
  const hasReadOther = starts.some((start) => start < file.createdAt);
  return hasReadOther ? counted : Math.max(counted, file.createdAt + lifetimeOf(file));
}

export function lifetimeOf({ leaf, writtenAt }: LeafFile): number {
  return leaf.validToDate.getTime() - writtenAt;
}
