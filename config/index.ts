export { withoutUndefined } from "./absent";
export { bugsOf, bugWarning, configuredAuth, configuredVersion } from "./bugs";
export { fittingQuota, mostData, newBackupSize, quotaOf } from "./capacity";
export {
  accessAfter,
  certificateLines,
  changedCaProblems,
  changeLines,
  classify,
  diffSpecs,
  droppedHosts,
  fixedProblems,
  hostChanges,
  isMoved,
  isRestore,
  keptKeyProblem,
  lostServerNames,
  movedCaProblem,
  type Operation,
  type OperationKind,
  restartingKeys,
  surroundingProblems,
} from "./change";
export type { CheckName } from "./check-names";
export * from "./common-metadata";
export { calendarOf, longestPause } from "./cron";
export { amountProblems, caProblems, excessIn, FEWER_CAS, shapeProblems } from "./excess";
export {
  CodedError,
  type CodedProblem,
  codedProblem,
  type FailureCode,
  missingProblem,
  withCode,
  withoutCode,
} from "./failure-codes";
export {
  canonicalIp,
  durationMinutes,
  durationSeconds,
  hoursOf,
  isDnsLabel,
  isDnsSubdomain,
  isLoopback,
  isSystemUser,
  quantityValue,
} from "./formats";
export { goBoolean, goDuration } from "./go-values";
export {
  CIPHER_SUITES,
  DEFAULT_CLIENT,
  DEFAULT_RESTART,
  DEFAULT_VERSION,
  hostsSchema,
  isDeciding,
  isDecidingForIssuer,
  jsonSchema,
  KUBERNETES_TYPE,
  MAX_REPLICAS,
} from "./input";
export { issuesNothingNew } from "./issued-for";
export { JWT_KEY, type JwtSpec } from "./jwt";
export { kubernetesFindings } from "./kubernetes";
export { jsonSize, LIMITS, sizeText } from "./limits";
export * from "./names";
export { hasUnknown, NOT_KNOWN, showingUnknown } from "./not-known";
export * from "./peer-services";
export {
  containsCertificate,
  isBlank,
  isVersion1,
  type LeafFiles,
  orFault,
  PemError,
  type PemLeaf,
  readCas,
  readLeaf,
  remembered,
  type SavedFile,
  samePem,
  unusableKey,
} from "./pem";
export {
  ConfigError,
  type ConfigProblem,
  describeProblem,
  joinPath,
  problem,
  type RuleAndFix,
  withoutContents,
} from "./problems";
export { type QualifiedUser, qualifiedUsers } from "./qualified-users";
export {
  type Admitted,
  configuredUsers,
  earlyExposureProblem,
  electionTimes,
  gatewayActsAsServer,
  gatewayUserProblem,
  hasFlag,
  isEtcdFlag,
  isServed,
  LEAF_DURATION,
  maintainsUsers,
  newVolumeProblems,
  SUPPLIED_CA,
  servableKeys,
  sharedCaOf,
  strangerProblems,
  versionInTag,
} from "./rules";
export { comparableJson, same } from "./same";
export { secretKeyProblems, secretValueRule } from "./secret-values";
export { chosenFlags } from "./setting-flags";
export {
  applicationAlias,
  applicationOf,
  applicationSecrets,
  certificateOf,
  certificateSource,
  isSameCa,
  leafPath,
  ownCertificates,
  revocableLeaves,
  roleOf,
  secretMetadata,
} from "./source";
export {
  CLUSTER_RESOURCE_NAMESPACE,
  defaultQuota,
  hostSans,
  issuerRefOf,
  ownIssuerName,
  ownIssuerOf,
  type ParsedConfig,
  type ParsedHosts,
  type ParsedIssuer,
  parseHosts,
  parseIssuer,
  parseSpec,
  withDefaultQuota,
  withKeptQuota,
} from "./spec";
export { type StackKeys, stackKeys } from "./stack-keys";
export { assertReadable, FORMAT } from "./stored-format";
export { suggestion } from "./suggestion";
export {
  CDK8S_TERMS,
  keyName,
  PULUMI_TERMS,
  pathName,
  STACK_FILE_TERMS,
  type Terms,
  terms,
  useTerms,
  withTerms,
} from "./terms";
export * from "./types";
export {
  fixOf,
  isAtLeast,
  isNewerMinor,
  isSupported,
  jumpProblem,
  type Minor,
  minorOf,
  minorsBetween,
  nextMinor,
  OLDEST_VERSION,
  promotionFloor,
  promotionRisk,
  upgradesToSupported,
} from "./versions";
export { wrap, wrapWarning } from "./wrap";
