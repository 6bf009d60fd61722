export { droppedUsers, planAccounts, type SecretVersions, settleAccounts } from "./accounts";
export { restoreAccounts } from "./restored";
export { accountStepText, qualifiedSteps } from "./steps";
