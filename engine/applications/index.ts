export { caFileOf, lackingCas, withCas } from "./ca-file";
export { type CaChanges, findRestart, isActedOn, type Restart, readCaChanges } from "./due";
export { readLoaded } from "./expiry";
export { stampOf } from "./loaded";
export { type ApplicationProblem, findApplicationProblems } from "./problems";
export { isFinished, type PodSpec, type References, referencesOf } from "./references";
export { restartApplication, restartStep } from "./restart";
export { hasNewPassword, hasNewTokens, passwordStamp, restartToSignIn, signInStamp } from "./sign-in";
export { readOnce, readUndeclared } from "./undeclared";
export { hasCertificatesOf, readVisibleClients, startedWithNewFiles, type VisibleClient } from "./visible";
export {
  type Application,
  createdAt,
  declaredWorkloads,
  needsCaFile,
  readApplications,
  readPods,
  readsOurFiles,
  restartPermissions,
  whyNotRolling,
} from "./workloads";
