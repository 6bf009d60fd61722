export { findRestart, isActedOn, type Restart, readStakes, type Stakes } from "./due";
export { readLoaded } from "./expiry";
export { stampOf } from "./loaded";
export { findObstacles } from "./problems";
export { isFinished, type PodSpec, type References, referencesOf, workloadOf } from "./references";
export { restartApplication, restartStep } from "./restart";
export { readVisibleClients, startedWithNewFiles, type VisibleClient } from "./visible";
export {
  type Application,
  declaredWorkloads,
  readApplications,
  readPods,
  readsOurFiles,
  restartRights,
} from "./workloads";
