export type { AccountPlan } from "./accounts";
export { droppedUsers, planAccounts, type SecretVersions, settleAccounts } from "./accounts";
export { isOfOtherCluster } from "./cloned";
export { assertNoneComesBack, deletedButListed, rememberDeleted } from "./deleted";
export { stillUsedProblems } from "./in-use";
export { outlivedByWatches } from "./losses";
export { addingSteps, neededAccounts } from "./needed";
export { endingWatches } from "./open-watches";
export { assertUsersCanSignIn } from "./passwordless";
export { changeAccount, newPasswords, readersOf, restartForPassword } from "./passwords";
export { findRemovals, type Moment, readsLess } from "./removals";
export { restoreAccounts } from "./restored";
export {
  forgetRenewed,
  forgetStaleTokens,
  noteStaleTokens,
  readSignInStamp,
  readStaleTokens,
  renewTokens,
  signInStep,
} from "./stale-tokens";
export { accountStep, qualifiedSteps, stepsAfter } from "./steps";
export { findTokenLoss } from "./token-loss";
