import type { PlanStep } from "../ports";
import { costOf, effectOf } from "./cost";

/** Warns if the steps can cause an etcd lease to expire even though its holder keeps renewing it. */
export function leaseRisks(steps: PlanStep[]): string[] {
  const { replacesData, pausesWrites } = costOf(steps);
  if (replacesData) return ["clients must expect to lose their leases and locks, and must start their watches again"];
  if (pausesWrites) return ["leases cannot be renewed while writes pause, so clients can lose their locks"];
  return steps.some((step) => effectOf(step) === "unresponsive")
    ? ["a member's clients can lose their leases and locks if its defragmentation takes two thirds of their TTL"]
    : [];
}
