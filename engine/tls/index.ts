export { checkApplications, restartApplications } from "./applications";
export { unlessHidden } from "./assumed-cas";
export { discoverCas, restoreBundle, setBundle } from "./bundle";
export { repairCaFiles, syncCaFiles, withCaFiles } from "./ca-files";
export { restoreOldServerCert } from "./deleted-held";
export { warnOfEndingCa } from "./ending-ca";
export {
  changesSource,
  copyOldServerCert,
  keepsOldServerCert,
  replacesServerCa,
  servesOldServerCert,
  switchServerCert,
} from "./held-server";
export { checkKeptKeys } from "./kept-keys";
export {
  awaitNewCertificates,
  deleteTestCertificates,
  dropSecrets,
  mustAwaitNewCertificates,
  reissueCertificates,
} from "./leaves";
export { syncMetadata } from "./metadata";
export { mountsSpecSecrets } from "./mounts";
export { warnOfOldCa } from "./old-ca";
export { keptTrust, mentionPause, renewOldServerCert } from "./pause";
export {
  ensureTrust,
  findBrokenTrust,
  isTrustIntact,
  readTrustAhead,
  renewExpired,
  renewForRemoval,
  repairTrust,
  withMissingCas,
} from "./repair";
export {
  enforcementFaults,
  noteCertificates,
  readsList,
  restoreRevocations,
  retireCertificates,
  revokeCertificates,
  revokedClients,
} from "./revocation";
export { planFinal, rollToConfig, rollToNewSecrets, rollToTrustBundle } from "./rolling-restarts";
