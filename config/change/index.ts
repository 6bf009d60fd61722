export { classify } from "./classify";
export { diffSpecs } from "./diff";
export { isRestore } from "./kinds";
export { changeLines } from "./lines";
export { fixedProblems } from "./refusals";
