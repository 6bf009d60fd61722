export { certManagerObjects, settledWorkload } from "./assumed";
export type { Findings } from "./findings";
export { joinHalves } from "./findings";
export { carryOutHosts, demandSamePlace, type EarlierHosts, previewHosts } from "./hosts";
export { outlineUpdate } from "./outline";
export { readAhead } from "./read-ahead";
export { carryOut, type Outcome, type Preview, previewRollout, type RolloutRequest } from "./rollout";
export { inspectMembership, verifyMembership } from "./verification";
export { previewTrust, type TrustRequest, widenTrust } from "./widen";
