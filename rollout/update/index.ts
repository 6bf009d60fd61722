export { certManagerObjects, settledWorkload } from "./assumed";
export { type Cost, costLine, costOf, lossWarnings, unforeseenCost } from "./cost";
export { type Findings, notesWithoutLeader } from "./findings";
export {
  carryOutHosts,
  demandSamePlace,
  type EarlierHosts,
  type HostsRequest,
  previewHosts,
  previewHostsEarly,
} from "./hosts";
export { type ChangingObjects, type OutlineStage, outlineUpdate } from "./outline";
export { readAhead } from "./read-ahead";
export { carryOut, type Outcome, type Preview, previewRollout, type RolloutRequest } from "./rollout";
export { inspectMembership, type MembershipFacts, verifyMembership } from "./verification";
export { previewTrust, type TrustOutcome, type TrustPreview, type TrustRequest, widenTrust } from "./widen";
