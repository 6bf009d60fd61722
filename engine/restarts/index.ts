export { watchAdopted } from "./adopted";
export { afterRestarts } from "./after-restarts";
export { allSteps } from "./all-steps";
export { FailureWatch, isDown, isFailing, isStuck } from "./down";
export { detectEdits } from "./edits";
export { handoverBefore } from "./handover";
export { refuseUnhealthy } from "./health";
export { type MemberState, memberStates } from "./member-states";
export { endedAlarms, raisesQuota } from "./no-space";
export { registerCutOff } from "./peer-urls";
export { notesWithoutLeader, type Plan, type PlannedRestart, pauseNote, rollingStep } from "./plan";
export { offeredDefaults, readPodDefaults } from "./pod-defaults";
export { previousSettings } from "./previous-template";
export { mayGoBack } from "./refused-data";
export { hashOf, type Rendering, renderStage, templateHash } from "./render";
export { afterPlan, planRestarts, rollMembers } from "./roll-members";
export { CannotStart, Rollback } from "./rollback";
export { hasImage, imageOf, runningRelease } from "./running-release";
export { deployedVersion, reportedVersion } from "./running-version";
export { sameStage } from "./stages";
export { nextToRestart } from "./turns";
export { awaitAnswer, prepareVersion, restarts, settleVersion } from "./version-steps";
export {
  type LiveVersions,
  planVersions,
  readVersions,
  silenceProblem,
  versionNotes,
  versionProblems,
} from "./versions";
