export { writeAddedMetadata } from "./added-metadata";
export { bytes, FULL } from "./capacity";
export {
  claimFromTemplate,
  hasOutdatedClaimMetadata,
  templateStorage,
  withClaimTemplate,
  withTemplateStorage,
} from "./claim-template";
export { CALL_DEADLINE_MS, Cluster, type HostsCluster, isOnHosts, isOnKubernetes, type KubeCluster } from "./cluster";
export { contains } from "./contains";
export { copyingWorkload } from "./copying";
export { blamedIn, CORRUPT, type Corruption, corruptionText, readCorruption } from "./corruption";
export { isBeingDeleted } from "./deletion";
export {
  AUTH_PATH,
  addUserCommand,
  deleteUserCommand,
  makeSecret,
  ROOT,
  readUser,
  readVersionedUser,
  showsCertificates,
} from "./etcd-user";
export { eventsOf } from "./events";
export { belongsToOtherInstance, instanceOf, markInstance } from "./instances";
export { Journal, type RestartRecord, type UpdateRecord } from "./journal";
export { runningUpdate, withLease } from "./lease";
export { untilAnswered } from "./long-call";
export { managersOf } from "./managers";
export { isMigrated, MIGRATION_MANAGER, oldWorkload, recordMigration } from "./migration";
export { refreshMounts } from "./mounts";
export {
  comingPod,
  hasKubernetes,
  type KubeObservation,
  type Observation,
  observe,
  votersOf,
  withFirstMember,
} from "./observe";
export { leaseName, platformPorts } from "./platform-ports";
export { hasFormerPassword, hasOtherPassword } from "./previous-password";
export { codeOf, Refusal, refuse } from "./refusal";
export { type Replacement, type ReplacementRecord, readReplacement, writeReplacement } from "./replacement";
export {
  type ClientRecord,
  filesOf,
  type KnownCertificate,
  type RevocationList,
  type RevocationRecord,
  type Revocations,
  readRecord,
  readRevocations,
  recordText,
  unexpired,
  writeList,
  writeRecord,
} from "./revocations";
export { MADE_FOR } from "./secrets";
export { readEarly, sharingReads, unshared } from "./shared-reads";
export { isRegisteredAt, namedOrdinal, ordinalOf, readSize, type Size } from "./size";
export { carryOutSteps, type StepwiseChange } from "./stepwise";
export { awaitTemplate, refuseForeignTemplate } from "./template";
export { changesOf, changesText, lateChange, lateChangeText, TemplateChanged, watchersOf } from "./template-changes";
export { changedFields, hasField, isStamp } from "./template-fields";
export {
  type NamedCluster,
  pruneBundle,
  readBundle,
  readDeletedBundle,
  readRevisions,
  restoreFromCopy,
  revisionsInUse,
  signerOf,
  startedBundle,
  startedBundles,
  writeBundle,
} from "./trust-bundle";
export { readTrustedCas } from "./trusted-cas";
export {
  DeadlineError,
  early,
  FatalError,
  failedStep,
  lastingProblem,
  overdue,
  URGENT,
  type Work,
  waitFor,
} from "./wait";
export { dataSize, timeFor, watchingMemberProgress } from "./work";
