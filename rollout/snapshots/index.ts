export { DataRestore } from "./restore";
export { restoreCase } from "./restore-case";
export { firstRestore, planRestore } from "./restore-plan";
export { readRestoreState } from "./restore-state";
export { hasSnapshot, takeSnapshot } from "./take";
