/*
 * All that a driver may use of the engine, besides its ports and their adapters. Pulumi runs each part of an update in a
 * resource of its own, so each part has a group of functions. The command runs them all in one call.
 */

export { restartPermissions } from "../applications";
export { type CertificateSecret, releaseIssuedSecret } from "../certificates";
export type { ExistingObject, ExistingObjects, RecordedObjects } from "../checks";
export {
  CALL_DEADLINE_MS,
  Cluster,
  codeOf,
  contains,
  DeadlineError,
  early,
  FatalError,
  type KubeCluster,
  managersOf,
  Refusal,
  type RevocationRecord,
  readReplacement,
  type UpdateRecord,
  withLease,
} from "../cluster";
export { isUnbound, markVolumes } from "../data";
export { type Cost, doneLines, doneText, rollingRestartsIn, Status, sequenceOf, unknownCost } from "../plan";
export { type Request, rememberRequests, withDestructive } from "../requests";
export { deployedVersion } from "../restarts";
export { type Findings, overriding } from "../update";
export type { SecretVersions } from "../users";
export * as access from "./access";
export { failureText } from "./failure-text";
export type { Finish } from "./finish";
export * as firstHalf from "./first-half";
export * as hosts from "./hosts";
export * as identity from "./identity";
export * as issuer from "./issuer";
export * as membership from "./membership";
export * as migration from "./migration";
export * as prerequisites from "./prerequisites";
export { previewUpdate, type UpdatePlan } from "./preview";
export { type Applier, runUpdate } from "./run";
export * as secondHalf from "./second-half";
export * as secrets from "./secrets";
export type { AskedUpdate, UpdateState } from "./state";
export * as users from "./users";
export { hasWork } from "./work";
