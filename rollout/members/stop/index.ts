export { keepsQuorumWithout } from "./quorum";
export { type Stop, scaling } from "./reasons";
export { awaitStop, stopMember, tryStop } from "./stop-member";
