export { bugsOf, configuredAuth } from "./affected";
export { bugWarning, configuredVersion } from "./warning";
