export {
  type Cost,
  costLine,
  costOf,
  effectOf,
  type Lockout,
  lossWarnings,
  needsEveryVoter,
  unforeseenCost,
} from "./cost";
export { displayText, restartingText, rollingRestartsIn, stepLines } from "./display";
export { leaseRisks } from "./leases";
export { recordedPass, recordedText, rollingLabel, type VolumeWords, volumeWords } from "./recorded";
export type {
  MaintenanceStep,
  MoveLeader,
  PlanStep,
  Purpose,
  ReplacementStep,
  RestartAction,
  RestoreStep,
  RollingRestart,
  RollingStep,
  SizeStep,
  VersionStep,
} from "./step";
