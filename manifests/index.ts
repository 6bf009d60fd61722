export {
  allowedNamesOf,
  CLIENT_STAGE,
  FIELD_MANAGER,
  FOR_PULUMI,
  FOREIGN_TEMPLATE,
  NO_OWNER,
  OWNER,
  ownerText,
  PATCH_FIELD_MANAGER,
  PEER_STAGE,
  SNAPSHOT_FOR,
  TEMPLATE_HASH,
  TLS_SETTINGS,
  TRUST_REVISION,
} from "./annotations";
export { oldestBackupSeconds } from "./backup";
export {
  BOOTSTRAP_KEYS,
  type Bootstrap,
  closedBootstrap,
  closedMembers,
  joiningBootstrap,
  openBootstrap,
  settlesMember,
  shutsOut,
} from "./bootstrap";
export { CERT_MANAGER } from "./certificate";
export { recordedClaimMetadata, withCommonMetadata } from "./common-metadata";
export { DNS_PORTS } from "./egress-policies";
export { podFlags } from "./flags";
export * from "./hosts";
export { COMPONENT, clusterLabels, labels, memberSelector } from "./labels";
export { limitProblems } from "./limits";
export { againstPruning, neverPruned, withoutPruning } from "./not-pruned";
export { fullName, objectKey, pulumiId } from "./object-names";
export { objectsOf, supportingObjectsOf } from "./objects";
export { POD_MONITOR } from "./pod-monitor";
export * from "./render";
export { accountOf, dropsAccount, withResets } from "./resets";
export { DATABASE, REVISION_BUMP, writeFlags } from "./restore";
export { PROMETHEUS_RULE } from "./rules";
export { DEFAULT_USER, podSecurity } from "./security";
export { DATA_SIZE, LAST_APPLIED, sizeProblems } from "./size";
export { SNAPSHOT_IN_USE } from "./snapshot-retention";
export * from "./stages";
export type { StoppedVolume } from "./stopped-volume";
export { TRIAL_HOST, type TrialPlace, type TrialSource, trialMember } from "./trial";
export { memberBundleKey, normalizeTrust, TRUST_BUNDLE_KEY, trustRevision } from "./trust-bundle";
export * from "./types";
export { isProbe, probeJob, probeMetadata } from "./volume-probe";
export { claimName, DATA_VOLUME } from "./volumes";
export { WORKLOAD_API_VERSION } from "./workload";
