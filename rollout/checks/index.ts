export { demandAuthentication, denialProblems } from "./authentication";
export { backupNote, lastBackup } from "./backup";
export { copyProblems, lowerQuotaProblems } from "./capacity";
export { clockSkew, lateClockProblem } from "./clock-skew";
export { comingHorizon } from "./coming-horizon";
export { deletedObjects, supportingObjectsOf } from "./deleted-objects";
export { dueOnHosts, dueSentence } from "./due";
export {
  type ExistingObject,
  type ExistingObjects,
  findExisting,
  objectsOf,
  type RecordedObjects,
} from "./existing-objects";
export { explainFailure } from "./explain";
export { otherOwners, reclaimFields, sharedManagers, shareFields } from "./field-owners";
export { keepForeignFields } from "./foreign-fields";
export {
  formerCertificateNotes,
  holdsUntil,
  type LeafTerm,
  trustExpiryNote,
  unrenewedNote,
  WARN_MS,
  withCopies,
} from "./horizon";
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
  type Claim,
  checkOwnership,
  claimCluster,
  demandOwner,
  demandOwnNamespace,
  ForeignOwner,
  isHandedOver,
  isOurs,
  refuseForeign,
} from "./ownership";
export { placementWarnings } from "./placement";
export { checkFormerPolicy, checkPolicy, readPolicy } from "./placement-policy";
export { checkPodObjects } from "./pod-objects";
export { admittedMemberPod, tryPods } from "./pods";
export { awaitPrerequisites, checkPrerequisites, isNeededLater, missingPrerequisites } from "./prerequisites";
export { checkReplacement } from "./replacement";
export {
  demandRights,
  demandSecretRights,
  mayOnlyRead,
  missingRightsProblem,
  otherClassProblems,
  volumeRightsProblems,
} from "./rights";
export { checkRestoreSource } from "./snapshot-place";
export { spreadNotes } from "./spread";
export { deletedWorkloadNote, demandRightContext, findTraces, isGone, wrongContextProblem } from "./traces";
export { readableLifetimes, readCertificateLifetimes, trustOutputs } from "./trust-horizon";
