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
  REVOCATIONS,
  revocationsOf,
  SNAPSHOT_FOR,
  TEMPLATE_HASH,
  TLS_SETTINGS,
  TRUST_REVISION,
} from "./annotations";
export { oldestBackupSeconds, renderBackup, renderBackupBinding, renderBackupClaim, renderBackupJob } from "./backup";
export {
  BOOTSTRAP_KEYS,
  type Bootstrap,
  closedBootstrap,
  closedMembers,
  joiningBootstrap,
  openBootstrap,
  renderBootstrap,
  settlesMember,
  shutsOut,
} from "./bootstrap";
export { CERT_MANAGER, renderCertificate, renderCertificateNamed, renderCertificates } from "./certificate";
export { recordedClaimMetadata, withCommonMetadata } from "./common-metadata";
export { renderDisruptionBudget } from "./disruption-budget";
export { DNS_PORTS } from "./egress-policies";
export { fingerprint } from "./fingerprint";
export { podFlags, readsOwnList } from "./flags";
export { holdsServer, withHeldServer } from "./held-server";
export * from "./hosts";
export { renderIssuer, renderOwnedIssuer } from "./issuer";
export { COMPONENT, clusterLabels, labels, memberSelector } from "./labels";
export { limitProblems } from "./limits";
export { renderNamespace } from "./namespace";
export { renderNetworkPolicy } from "./network-policy";
export { againstPruning, neverPruned, withoutPruning } from "./not-pruned";
export { fullName, objectKey, pulumiId } from "./object-names";
export { objectsOf, supportingObjectsOf } from "./objects";
export { VOLUME_PATH } from "./place";
export {
  DEFAULT_CONTAINER,
  offlinePodDefaults,
  POD_DEFAULTS,
  podDefaultsFor,
  podDefaultsIn,
  SLEEPS_SINCE,
} from "./pod-defaults";
export { POD_MONITOR } from "./pod-monitor";
export { LIVE_LEADER, LIVE_PROCESS } from "./probes";
export { RCLONE_CONF } from "./rclone";
export { accountOf, dropsAccount, withResets } from "./resets";
export { DATABASE, REVISION_BUMP, renderWriteJob, writeFlags } from "./restore";
export { CRL_FILE, LIST_FILE, type ListFiles, renderRevocations, withRevocations } from "./revocations";
export { PROMETHEUS_RULE, renderMonitoring } from "./rules";
export { DEFAULT_USER, podSecurity } from "./security";
export { renderMemberServices, renderPeerServices, renderServices } from "./services";
export { DATA_SIZE, LAST_APPLIED, sizeProblems } from "./size";
export { SNAPSHOT_IN_USE } from "./snapshot-retention";
export { sorted } from "./sorted";
export * from "./stages";
export { renderReaderJob, renderSaveJob, type StoppedVolume } from "./stopped-volume";
export { renderTrialJob, TRIAL_HOST, type TrialPlace, type TrialSource, trialMember } from "./trial";
export { memberBundleKey, normalizeTrust, renderTrustBundle, TRUST_BUNDLE_KEY, trustRevision } from "./trust-bundle";
export * from "./types";
export { isProbe, probeJob, probeMetadata } from "./volume-probe";
export { claimName, DATA_VOLUME } from "./volumes";
export { renderTemplateHash, renderWorkload, WORKLOAD_API_VERSION } from "./workload";
