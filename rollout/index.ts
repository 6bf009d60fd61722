export type { ChangingObjects } from "./action";
export {
  type CertificateSecret,
  claimSecret,
  differs,
  releaseIssuedSecret,
  releaseSecret,
  releaseTrustBundle,
  writeOwnLeaf,
} from "./certificates";
export {
  awaitOwnIssuer,
  awaitPrerequisites,
  backupNote,
  type Claim,
  checkPrerequisites,
  claimCluster,
  deletedObjects,
  demandOwnNamespace,
  demandRightContext,
  ForeignOwner,
  foreignIssuerProblems,
  horizonNote,
  isGone,
  lastBackup,
  missingPrerequisites,
  otherOwners,
  ownIssuerProblems,
  readTerms,
  reclaimFields,
  surroundingsOf,
  type TrustOutputs,
  trustOutputs,
} from "./checks";
export type { Effect, KubeCluster, PlanStep, RestartRecord, Timeline } from "./cluster";
export { Cluster, DeadlineError, early, leaseName, markInstance, Refusal, readBundle, textsOf } from "./cluster";
export {
  bootstrapDrift,
  checkVolumes,
  claimDrift,
  closeBootstrap,
  deployedBackupSize,
  forgetCluster,
  guardBootstrap,
  livenessOf,
  markVolumes,
} from "./data";
export { destroyHosts, type HandedLeaf, type HostsRequest } from "./hosts";
export { giveUpMigration, isMigrating, leaveMigration, withLiveMigration } from "./operations/migrate";
export * from "./ports";
export { copyGiven, issuersOf, wantedCopy } from "./sources";
export {
  type Cost,
  carryOut,
  carryOutHosts,
  certManagerObjects,
  costLine,
  costOf,
  demandSamePlace,
  type EarlierHosts,
  type Findings,
  inspectMembership,
  lossWarnings,
  type MembershipFacts,
  type Outcome,
  type OutlineStage,
  outlineUpdate,
  type Preview,
  previewHosts,
  previewRollout,
  previewTrust,
  type RolloutRequest,
  readAhead,
  settledWorkload,
  type TrustOutcome,
  type TrustPreview,
  type TrustRequest,
  unforeseenCost,
  verifyMembership,
  widenTrust,
} from "./update";
export { accountStepText, droppedUsers, planAccounts, type SecretVersions, settleAccounts } from "./users";
export {
  deployedVersion,
  notesWithoutLeader,
  type Pass,
  type Plan,
  type PlanInput,
  planRollout,
  readPodDefaults,
  reportedVersion,
  type Step,
} from "./walk";
