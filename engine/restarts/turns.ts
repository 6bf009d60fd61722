import { pickSuccessor } from "../members";

/** What determines a member's place in the order of a rolling restart. */

export interface Candidate {
  name: string;
  ordinal: number;
  ready: boolean;
}

export type Voter = Candidate & { voter: boolean; createdAt?: number | undefined };

/**
 * The members to register under both schemes before the template changes the peer URL scheme. There are enough of them
 * to form a majority with any one other voter. The cluster can then elect a leader even if every pod is recreated from
 * the new template before its turn: every member can reach the registered members, and they can reach every member.
 *
 * Members that are down do not count.
 */
export function toRegisterFirst<M extends Voter>(
  all: M[],
  pending: M[],
  leader: string | undefined,
  known: (member: M) => boolean,
): M[] {
  const voters = all.filter((member) => member.voter);
  const lacking = Math.floor(voters.length / 2) - voters.filter((member) => member.ready && known(member)).length;
  const candidates = pending.filter((member) => member.voter && member.ready && !known(member));
  return inRestartOrder(candidates, leader).slice(0, Math.max(lacking, 0));
}

/**
 * The next member to restart: members that are not ready first, then followers from the highest ordinal down, the
 * leader last.
 */
export function nextToRestart<M extends Candidate>(pending: M[], leader: string | undefined): M | undefined {
  return inRestartOrder(pending, leader)[0];
}

function inRestartOrder<M extends Candidate>(members: M[], leader: string | undefined): M[] {
  const turn = (member: M) => (!member.ready ? 0 : member.name !== leader ? 1 : 2);
  return [...members].sort((a, b) => turn(a) - turn(b) || b.ordinal - a.ordinal);
}

/** The next leader. In a rolling restart of pods, this is the member that restarted first. */
export function transferee<M extends Voter>(members: M[], leader: string): M | undefined {
  return pickSuccessor(members.filter((member) => member.name !== leader && member.voter));
}
