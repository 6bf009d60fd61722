export { ForeignMember } from "./foreign-member";
export { readRunning, runningScript } from "./running";
export { takeoverOf } from "./takeover";
