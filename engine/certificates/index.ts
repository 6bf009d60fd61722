export { type ComingLeaves, connectionProblems, rootWarnings, type TrustChange } from "./connectable";
export {
  assertCertificates,
  awaitCertificate,
  awaitCertificates,
  issueDeadlineMs,
} from "./issued";
export { differs, withServedCa, writeOwnLeaf } from "./leaf-secret";
export { lifetimeFault } from "./lifetime";
export { LONGEST_CLOCK_WAIT_MS } from "./own-clock";
export { isOwnSecret, secretsOf } from "./own-secrets";
export { ownIssuedSecrets } from "./owners";
export {
  canUsePlaceholders,
  type EarlierSecret,
  earlierSecrets,
  movedSecrets,
  unusedSecrets,
  writePlaceholders,
} from "./placeholders";
export {
  type CertificateSecret,
  claimSecret,
  releaseIssuedSecret,
  releaseSecret,
  releaseTrustBundle,
} from "./release";
export {
  checkMaterial,
  checkNames,
  gatewayFault,
  type LeafFault,
  leafFault,
  purposesIn,
  requestFault,
  unfitFor,
} from "./rules";
export { awaitServing, notServing, refreshApplications } from "./served";
export {
  type CertificateObject,
  explain,
  failureMark,
  hasFailed,
  ISSUED_FOR,
  isReady,
  NO_FAILURE,
  NOT_STARTED,
  namesAdvice,
  notIssued,
  notReady,
  readCertificate,
  refusedRequests,
  throwIfFailed,
} from "./status";
