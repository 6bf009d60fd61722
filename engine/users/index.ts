export type { AccountPlan } from "./accounts";
export { droppedUsers, planAccounts, type SecretVersions, settleAccounts } from "./accounts";
export { stillUsedProblems } from "./in-use";
export { addingSteps, neededAccounts } from "./needed";
export { changeAccount, newPasswords } from "./passwords";
export { restoreAccounts } from "./restored";
export { forgetStaleTokens, noteStaleTokens, readStaleTokens, renewTokens, signInStep } from "./stale-tokens";
export { accountStep, qualifiedSteps, stepsAfter } from "./steps";
export { findTokenLoss } from "./token-loss";
