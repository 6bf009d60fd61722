export { type Access, accessAfter } from "./access";
export { classify } from "./classify";
export { diffSpecs } from "./diff";
export { droppedHosts, hostChanges } from "./hosts";
export { changedCaProblems } from "./issuer";
export { isRestore } from "./kinds";
export { changeLines } from "./lines";
export { fixedProblems } from "./refusals";
export type * from "./types";
