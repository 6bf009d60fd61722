import type { EtcdProcess, RaftMember } from "./raft";
import type { World } from "./world";

/** A holder renews a lease of 5 s after a third of that time, so this much is left when a renewal begins. */
const SLACK_MS = 3300;

/**
 * A lease on every voter, whose holder keeps renewing it. Renewals do not go through raft: a follower dials the leader for
 * them, and a connection that the leader has opened does not help.
 */
export class Leases {
  /** The term that the engine has begun, and its leader. Nobody can choose whom the members elect after a crash. */
  private term: number | undefined;
  private leader: EtcdProcess | undefined;
  private readonly stalledSince = new Map<RaftMember, number>();

  constructor(
    private readonly world: World,
    private readonly isExcused: (member: RaftMember) => boolean,
  ) {}

  handedOver(): void {
    this.term = this.world.raft.term;
    this.leader = this.world.raft.leader.process;
  }

  /** The followers that serve clients, and cannot forward their renewals now. */
  stalled(): RaftMember[] {
    const { raft } = this.world;
    const { leader } = raft;
    return raft.voters.filter(
      (voter) =>
        voter !== leader &&
        this.world.available(voter) &&
        !raft.forwards(voter) &&
        ![voter, leader].some(this.isExcused),
    );
  }

  expired(): RaftMember[] {
    const now = this.world.now();
    const { term, leader } = this.world.raft;
    const stalled = this.term === term && this.leader === leader?.process ? this.stalled() : [];
    for (const member of this.stalledSince.keys()) if (!stalled.includes(member)) this.stalledSince.delete(member);
    for (const member of stalled) this.stalledSince.set(member, this.stalledSince.get(member) ?? now);
    return stalled.filter((member) => now - this.stalledSince.get(member) > SLACK_MS);
  }
}
