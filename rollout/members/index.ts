export { createdAfter, heirAmong } from "./ages";
export { NO_SPACE, readHealth, unreadyPods, type Verdict } from "./health";
export { HealthCheck } from "./health-check";
export { addLearner, letJoin, notJoined, promote } from "./joining";
export { moveLeader } from "./leadership";
export { awaitNames, awaitWayBack } from "./links";
export { type Members, memberAt, readMembers } from "./read";
export { removeMember } from "./removal";
