export { checkApplications, restartApplications } from "./applications";
export { learnCas, restoreBundle, setBundle } from "./bundle";
export { isHeld, releaseServer, replacesServerCa, staysHeld } from "./held-server";
export { dropSecrets, mustServe, serveLeaves, sweepProbes, syncLeaves } from "./leaves";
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
export { SERVE_STEP } from "./steps";
export { planFinal, walkOntoBundle, walkOntoSecrets, walkToSpec } from "./walks";
