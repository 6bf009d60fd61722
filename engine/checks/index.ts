export { assertAuthentication, denialProblems } from "./authentication";
export { backupNote, lastBackup } from "./backup";
export { readCaFuture, rekeyingProblem } from "./ca-renewal";
export { copyProblems, lowerQuotaProblems } from "./capacity";
export { clockSkew, lateClockProblem } from "./clock-skew";
export { deletedObjects } from "./deleted-objects";
export { dueSentence } from "./due";
export {
  type ExistingObject,
  type ExistingObjects,
  findExisting,
  type RecordedObjects,
} from "./existing-objects";
export { explainFailure } from "./explain";
export { assertSecuredFirst } from "./exposure";
export { awaitSharedFields, otherOwners, reclaimFields, sharedManagers, shareFields } from "./field-owners";
export { keepForeignFields } from "./foreign-fields";
export { assertServerIsNoUser } from "./gateway-user";
export { assertHistoryKept, historyProblems } from "./history";
export { issuerInUseProblems, type NamedIssuer } from "./issuer-users";
export { nearOutages } from "./near-outages";
export { deniedConnections } from "./network-policies";
export {
  awaitOwnIssuer,
  deletedIssuerText,
  foreignIssuerProblems,
  issuerWarnings,
  ownIssuerProblems,
} from "./own-issuer";
export {
  assertOwner,
  assertOwnNamespace,
  checkOwnership,
  claimCluster,
  ForeignOwner,
  isHandedOver,
  isOurs,
  type OwnerClaim,
  refuseForeign,
} from "./ownership";
export {
  assertPermissions,
  assertSecretPermissions,
  mayOnlyRead,
  otherClassProblems,
  permissionProblems,
  volumePermissionsProblems,
} from "./permissions";
export { placementWarnings } from "./placement";
export { checkPolicy, checkPreviousPolicy, readPolicy } from "./placement-policy";
export { checkPodObjects } from "./pod-objects";
export { admittedMemberPod, tryPods } from "./pods";
export { keptTerms, predictTrustExpiry, type Renewals } from "./predicted-trust-expiry";
export { awaitPrerequisites, checkPrerequisites, isNeededLater, missingPrerequisites } from "./prerequisites";
export { checkReplacement } from "./replacement";
export { checkRestoreSource } from "./snapshot-place";
export { spreadNotes } from "./spread";
export { assertNoStrangers } from "./strangers";
export { assertCorrectContext, deletedWorkloadNote, findTraces, isGone, wrongContextProblem } from "./traces";
export {
  holdsUntil,
  type LeafTerm,
  previousCertificateNotes,
  trustExpiryNote,
  unrenewedNote,
  WARN_MS,
  withCopies,
} from "./trust-expiry";
export {
  issuerLabel,
  readableLifetimes,
  readCertificateLifetimes,
  type TrustOutputs,
  termOf,
  trustOutputs,
} from "./trust-outputs";
