export { carryOutRepair } from "./carry-out";
export { repairProblems } from "./evidence";
export { hasExpired, mountedSecrets, previewMounts, type RenewalPhase, renewMounts } from "./expired-mounts";
export { type Finding, findRepair, type Repair } from "./find";
export { planRepair } from "./plan";
export { awaitReissued } from "./reissued";
export { currentStage } from "./restarts";
export { mountsUnfit } from "./unfit";
