export { backupAccountDrift, removeBackupAccount } from "./backup-account";
export { deleteUnusedBackupClaim, mustRemakeBackupClaim, ownBackupVolume, withLiveBackupClaim } from "./backup-claim";
export { type Blank, findBlank } from "./blank";
export {
  admitMember,
  beginBootstrap,
  bootstrapDrift,
  closeBootstrap,
  forgetCluster,
  guardBootstrap,
  keepClosed,
  lostClusterProblems,
} from "./bootstrap";
export {
  asksOtherSize,
  claimName,
  claimNames,
  deletedClaim,
  hasStaticVolume,
  isLess,
  isUnbound,
  keepsVolume,
  keptOrdinals,
  type MemberClaim,
  namesOf,
  type Pvc,
  readClaim,
  readClaims,
} from "./claim";
export { claimDrift } from "./claim-metadata";
export { holdsOnlyMemberData, isEmpty, readVolumes, type Volume } from "./content";
export { waitsForCertificate, waitsForConfigMap } from "./deleted-object";
export { awaitDeletion, deleteData } from "./deletion";
export { deployedBackupSize, probesLeader, probesProcess, templateFlags } from "./kept-defaults";
export {
  fixedByRestart,
  hasLostData,
  hasNoData,
  isUnknownMember,
  lostMember,
  replaceAdvice,
  withAdvice,
} from "./lost-data";
export { foreignClaims, hasOwnLabels, isFilled, isForeign, isMadeBy } from "./ownership";
export { classProblems, missingClass } from "./storage-classes";
export { defaultClassNotes, hasSpareVolume, LIST_VOLUMES, may, readSupply } from "./supply";
export {
  deleteVolume,
  isMisplaced,
  isUnwanted,
  makeVolume,
  misplacedMembers,
  nextStorage,
  releaseClaim,
  storageOverride,
  type VolumeState,
  volumeState,
} from "./volume-class";
export { volumeSizeProblem } from "./volume-size";
export {
  checkVolumes,
  hasLeft,
  isVerified,
  markedFlags,
  markLeft,
  markVolumes,
  PEER_SCHEME,
  usedVolumes,
} from "./volumes";
export { hasWritten } from "./written";
