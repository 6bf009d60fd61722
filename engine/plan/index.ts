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
} from "../ports";
export {
  type Cost,
  costLine,
  costOf,
  effectOf,
  type Lockout,
  lossLines,
  needsEveryVoter,
  unknownCost,
} from "./cost";
export { displayText, rollingRestartsIn, stepLines } from "./display";
export { leaseRisks } from "./leases";
export { recordedPass, recordedText, rollingLabel, type VolumeWords, volumeWords } from "./recorded";
export { Status } from "./status";
export { doneLines, doneText, sequenceOf } from "./summary";
