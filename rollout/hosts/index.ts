export { claim, close, type HostsRequest, type HostsWork, handOverLeaves, install } from "./actions";
export { destroyHosts } from "./destroy";
export { memberTroubles } from "./health";
export { readStanding, type Standing } from "./standing";
export { checkHosts } from "./takeover";
export { type HandedLeaf, handedProblems, withCas } from "./tls";
