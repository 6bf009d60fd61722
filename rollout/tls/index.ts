export { learnCas, restoreBundle, setBundle } from "./bundle";
export { dropSecrets, mustServe, serveLeaves, sweepProbes, syncLeaves } from "./leaves";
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
