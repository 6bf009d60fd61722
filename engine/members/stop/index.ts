export { dependentProblem, dependentProblems, droppedDependentProblems } from "./dependents";
export { keepsQuorumWithout, type StopChecks } from "./quorum";
export { HEAD_START_MS, scaling } from "./reasons";
export { awaitStop, stopMember, tryStop } from "./stop-member";
