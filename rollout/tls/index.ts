export { learnCas, restoreBundle, setBundle } from "./bundle";
export { mustServe, serveLeaves, sweepProbes, syncLeaves } from "./leaves";
export { findDistrust, makeLeavesUsable, mendTrust, renewExpired, repairTrust, withUnknown } from "./repair";
export { DROP_STEP, SERVE_STEP } from "./steps";
export { planFinal, walkOntoBundle, walkOntoSecrets, walkToSpec } from "./walks";
