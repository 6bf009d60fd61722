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
  demandOwner,
  demandOwnNamespace,
  demandRightContext,
  type ExistingObject,
  type ExistingObjects,
  ForeignOwner,
  findExisting,
  foreignIssuerProblems,
  horizonNote,
  isGone,
  lastBackup,
  missingPrerequisites,
  nearOutages,
  objectsOf,
  otherOwners,
  ownIssuerProblems,
  type RecordedObjects,
  readTerms,
  reclaimFields,
  sharedManagers,
  shareFields,
  surroundingsOf,
  trustOutputs,
} from "./checks";
export type { KubeCluster, RestartRecord } from "./cluster";
export { Cluster, codeOf, DeadlineError, early, markInstance, Refusal, readBundle, type UpdateRecord } from "./cluster";
export {
  backupAccountDrift,
  bootstrapDrift,
  claimDrift,
  closeBootstrap,
  deleteUnusedBackupClaim,
  deployedBackupSize,
  forgetCluster,
  guardBootstrap,
  livenessOf,
  markVolumes,
  mustRemakeBackupClaim,
  removeBackupAccount,
  withLiveBackupClaim,
} from "./data";
export { destroyHosts, type HandedLeaf, type HostsRequest } from "./hosts";
export { isUnformed } from "./operations/create";
export { giveUpMigration, isMigrating, leaveMigration, withLiveMigration } from "./operations/migrate";
export { settlePeerServices } from "./operations/peers";
export {
  type Cost,
  costLine,
  costOf,
  displayText,
  leaseRisks,
  lossWarnings,
  type PlanStep,
  recordedText,
  rollingRestartsIn,
  stepLines,
  unforeseenCost,
} from "./plan";
export * from "./ports";
export { deployedVersion, type Plan, readPodDefaults, reportedVersion } from "./restarts";
export { copyGiven, issuersOf, wantedCopy } from "./sources";
export {
  carryOut,
  carryOutHosts,
  certManagerObjects,
  demandSamePlace,
  type EarlierHosts,
  type Findings,
  inspectMembership,
  joinHalves,
  type Outcome,
  outlineUpdate,
  type Preview,
  previewHosts,
  previewRollout,
  previewTrust,
  type RolloutRequest,
  readAhead,
  settledWorkload,
  type TokenWork,
  type TrustRequest,
  verifyFirstStart,
  verifyMembership,
  widenTrust,
} from "./update";
export {
  accountStep,
  droppedUsers,
  planAccounts,
  readStaleTokens,
  type SecretVersions,
  settleAccounts,
  signInStep,
  stepsAfter,
  stillUsedProblems,
} from "./users";
