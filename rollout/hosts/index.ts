export {
  claim,
  close,
  type HostsRequest,
  type HostsWork,
  handOverLeaves,
  install,
} from "./actions";
export { isForming } from "./bootstrap";
export { endingChains, keptOldCa } from "./chains";
export { destroyHosts } from "./destroy";
export { equip } from "./equip";
export { afterGathering, endAfterGathering } from "./gathered";
export { blameLostData, demandAnswers, memberTroubles } from "./health";
export { PAUSE_IS_SET, withOldServer } from "./pause";
export { release, settleHosts } from "./release";
export { schedule, toolProblems } from "./schedule";
export { readStanding, type Standing } from "./standing";
export { checkHosts } from "./takeover";
export { type HandedLeaf, handedProblems, proveHanded, withCas } from "./tls";
