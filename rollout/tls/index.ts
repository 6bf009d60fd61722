export { checkApplications, restartApplications } from "./applications";
export { learnCas, restoreBundle, setBundle } from "./bundle";
export { mendCaFiles, syncCaFiles, withCaFiles } from "./ca-files";
export { restoreOldServerCert } from "./deleted-held";
export { foreseeCas } from "./foreseen-cas";
export {
  copyOldServerCert,
  heldStep,
  keepsOldServerCert,
  mustHold,
  replacesServerCa,
  servesOldServerCert,
  switchServerCert,
} from "./held-server";
export { awaitNewCertificates, deleteTestCertificates, dropSecrets, mustServe, reissueCertificates } from "./leaves";
export { syncMetadata } from "./metadata";
export { mountsWanted } from "./mounts";
export { mentionOldCa } from "./old-ca";
export { keptTrust, renewOldServerCert } from "./pause";
export {
  findDistrust,
  isTrustIntact,
  mendTrust,
  readTrustAhead,
  renewExpired,
  renewForRemoval,
  repairTrust,
  withUnknown,
} from "./repair";
export { planFinal, rollToConfig, rollToNewSecrets, rollToTrustBundle } from "./walks";
