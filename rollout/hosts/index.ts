export { CLOSE_STEP, closeHosts, hostsToClose } from "./bootstrap";
export { destroyHosts } from "./destroy";
export { demandData, hasLostMajority, memberTroubles } from "./health";
export { installMembers, installPlan } from "./install";
export { adoptionSteps, claimHosts } from "./owner";
export { type HostsClaim, readStanding, type Standing } from "./standing";
export {
  type HandedLeaf,
  type HandedTls,
  handedProblems,
  installLeaves,
  leafStep,
  leavesToInstall,
  removeUnused,
  restoreFiles,
  restoreStep,
  withCas,
  writeFirstTls,
} from "./tls";
