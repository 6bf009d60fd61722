export { removeJob, runJob } from "./job";
export { DataRestore } from "./restore";
export { restoreCase } from "./restore-case";
export { firstRestore, recordFirstRestore } from "./restore-first";
export { planRestore } from "./restore-plan";
export { isUnderWay, membersWithVolumes, readRestoreState } from "./restore-state";
export { callOffStep } from "./restore-steps";
export { hasSnapshot, takeSnapshot } from "./take";
