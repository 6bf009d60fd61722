export { awaitCaches, CACHED_MS, cachedForMs, createdAfter, pickSuccessor, waitOut } from "./ages";
export { causeLines, remedyAmong, remedyFor } from "./causes";
export { type Compared, comparedOf } from "./compared";
export { DialLog } from "./dial-log";
export { awaitNames, awaitPeerResolvable } from "./dials";
export {
  allows,
  differenceProblem,
  goodMembers,
  type MemberChange,
  oddMembers,
  sourceIn,
} from "./differences";
export { compareHashes, type Groups } from "./hashes";
export { type ClusterHealth, NO_SPACE, readHealth, unreadyPods, type Voter } from "./health";
export { HealthCheck, mayVote, votingHealth } from "./health-check";
export { addLearner, letJoin, notJoined, promote } from "./joining";
export { isSplit, LeaderWatch, mayHideQuorum, splitAdvice, withSplitAdvice } from "./leaderless";
export { moveLeader } from "./leadership";
export { type Members, memberAt, readMembers } from "./read";
export { removeMember } from "./removal";
export { notForwarding } from "./renewals";
export { compareRoutinely } from "./routine";
export { checkSameData, compareFor, compareRecently, forgetComparisons } from "./same-data";
export {
  awaitStop,
  dependentProblem,
  dependentProblems,
  droppedDependentProblems,
  HEAD_START_MS,
  type StopChecks,
  scaling,
  stopMember,
  tryStop,
} from "./stop";
export { type Dial, failedDials, type Registration, register } from "./url-trial";
