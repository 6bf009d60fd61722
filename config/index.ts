export { changeLines, classify, diffSpecs, fixedProblems, isRestore } from "./change";
export { longestPause } from "./cron";
export { canonicalIp, durationMinutes, hoursOf, quantityValue } from "./formats";
export { DEFAULT_VERSION, hostsSchema, isDeciding, jsonSchema } from "./input";
export * from "./names";
export {
  containsCertificate,
  isBlank,
  type LeafFiles,
  orFault,
  PemError,
  type PemLeaf,
  readCas,
  readLeaf,
  type SavedFile,
  samePem,
  unusableKey,
} from "./pem";
export { ConfigError, describeProblem, problem, type RuleAndFix } from "./problems";
export { isEtcdFlag, isServed, maintainsUsers, servableKeys, versionInTag } from "./rules";
export { IN_KUBERNETES, secretKeyProblems } from "./secret-values";
export { chosenFlags } from "./setting-flags";
export { certificateOf, certificateSource, ownCertificates } from "./source";
export { hostSans, type ParsedConfig, type ParsedHosts, parseHosts, parseSpec } from "./spec";
export * from "./types";
export {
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
} from "./versions";
