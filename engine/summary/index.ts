export { failureText } from "./failure-text";
export type { PlanReport } from "./plan-report";
export { printWarnings, summarizePlan, summaryLines } from "./plan-text";
export { dueOf, type FoundTrustExpiry, isStale, reportTrustExpiry } from "./trust-expiry";
export { reportUsers, UNKNOWN_USER_STEPS } from "./users";
