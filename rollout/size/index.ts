export { lowerQuotaProblems } from "./capacity";
export { SizeChange } from "./change";
export { giveUpMigration, isMigrating, leaveMigration } from "./give-up";
export {
  afterJoin,
  awaitJoinable,
  followProblems,
  joinProblems,
  joinsOld,
  leftForGoodNotes,
  migrationNotes,
  planMigration,
  planRemoval,
} from "./migration";
export { type SizeStep, sizePlanStep, sizeStepText } from "./next-step";
export { withoutOldMembers } from "./old-members";
export { OldMembersChange } from "./old-members-change";
export { oldSettingsNotes } from "./old-settings";
export { afterResize, NO_SIZE_PLAN, planSize, type SizePlan } from "./plan";
export { sizeProblems } from "./problems";
export { MemberReplacement } from "./replacement";
export { dueMoves, dueReplacements, forgetCalledOff, planReplacement, replacementCase } from "./replacement-plan";
export { mustResume, RESUME_STEP, withLiveMigration } from "./resumption";
