export { failureText } from "./failure-text";
export type { PlanReport } from "./plan-report";
export { type PlanSummary, printWarnings, summarizePlan, summaryLines } from "./plan-text";
export { reportUsers, reportUsersOfConfig, UNKNOWN_USER_STEPS } from "./users";
