export { dependentProblem, dependentProblems, droppedDependentProblems } from "./dependents";
export { keepsQuorumWithout, type StopChecks } from "./quorum";
export { scaling } from "./reasons";
export { awaitStop, stopMember, tryStop } from "./stop-member";
