import type { HashAnswer } from "../../../engine/ports";
import type { RaftMember } from "./raft";
import type { World } from "./world";

/** The hash of members whose data is not that of the log. */
const damage = new WeakMap<RaftMember, number>();

/** From now on this member has other data, and nothing but its hash shows that. Members with one `hash` agree. */
export function damageData(world: World, name: string, hash = 1): void {
  damage.set(world.raft.members.find((member) => member.name === name)!, hash);
}

/** As after a replacement by hand. */
export function repairData(world: World, name: string): void {
  damage.delete(world.raft.members.find((member) => member.name === name)!);
}

/** The members whose data is damaged. */
export function damagedMembers(world: World): string[] {
  return world.raft.members.flatMap((member) => (damage.has(member) ? [member.name] : [])).sort();
}

/** A learner may get the leader's database at any time until its promotion. */
export function copyToLearners({ raft }: World): void {
  const hash = raft.leader && damage.get(raft.leader);
  if (hash) for (const learner of raft.members.filter(({ isLearner }) => isLearner)) damage.set(learner, hash);
}

export function hashOf({ databases }: World, member: RaftMember, revision = databases.revision): HashAnswer {
  if (revision < databases.compacted) return "compacted";
  return { hash: damage.get(member) ?? 0, revision, compactRevision: databases.compacted };
}
