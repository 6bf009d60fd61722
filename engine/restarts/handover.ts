import type { MoveLeader } from "../plan";
import { type Candidate, transferee, type Voter } from "./turns";

/**
 * The transfer of leadership that must precede the turn of `next`, if any. A member that falls behind during its turn
 * gets a copy of the leader's data, so no member of `odd`, whose data differs from the majority's, may lead then.
 */
export function handoverBefore(
  next: Candidate,
  members: Voter[],
  leader: string | undefined,
  odd: string[] = [],
): MoveLeader | undefined {
  if (leader === undefined || (next.name !== leader && !(next.ready && odd.includes(leader)))) return undefined;
  const successor = transferee(
    members.filter(({ name }) => !odd.includes(name)),
    leader,
  );
  return successor && { kind: "move-leader", member: leader, successor: successor.name };
}
