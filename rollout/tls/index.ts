export { checkApplications, restartApplications } from "./applications";
export { learnCas, restoreBundle, setBundle } from "./bundle";
export { mendCaFiles, syncCaFiles, withCaFiles } from "./ca-files";
export { restoreHeld } from "./deleted-held";
export { dropHeldStep, holdServer, isHeld, releaseServer, replacesServerCa, staysHeld } from "./held-server";
export { dropSecrets, mustServe, serveLeaves, sweepProbes, syncLeaves } from "./leaves";
export { syncMetadata } from "./metadata";
export { mentionOldCa } from "./old-ca";
export { keptTrust, renewHeld } from "./pause";
export {
  findDistrust,
  makeLeavesUsable,
  mendTrust,
  readTrustAhead,
  renewExpired,
  repairTrust,
  withUnknown,
} from "./repair";
export { ISSUED_STEP, SERVE_STEP } from "./steps";
export { planFinal, walkOntoBundle, walkOntoSecrets, walkToSpec } from "./walks";
