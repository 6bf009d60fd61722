import type { Member, MemberStatus } from "../../ports";

/** A member while a migration is given up. */
export interface Participant extends Member {
  /** Absent: it is an old member. */
  ordinal: number | undefined;
  /** Absent: it does not answer, or is about to stop. */
  status: MemberStatus | undefined;
}

export type WithdrawalStep =
  | { kind: "move-leader"; member: Participant; heir: Participant }
  | { kind: "remove"; member: Participant };

export function oldVoters(members: Participant[]): Participant[] {
  return members.filter(({ ordinal, isLearner }) => ordinal === undefined && !isLearner);
}

export function leaderOf(members: Participant[]): Participant | undefined {
  return members.find(({ id, status }) => status?.leader === id);
}

/** Members that add nothing to the quorum leave first, and then the others from the last one down. */
export function nextWithdrawalStep(members: Participant[]): WithdrawalStep | undefined {
  const own = members.filter(({ ordinal }) => ordinal !== undefined).sort((a, b) => b.ordinal! - a.ordinal!);
  const [leader, heir] = [leaderOf(own), oldVoters(members)[0]];
  if (leader && heir) return { kind: "move-leader", member: leader, heir };
  const member = own.find(({ isLearner }) => isLearner) ?? own.find(({ status }) => !status) ?? own[0];
  return member && { kind: "remove", member };
}
