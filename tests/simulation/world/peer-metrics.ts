import type { RaftMember } from "./raft";
import type { World } from "./world";

const DIAL_TIMEOUT_MS = 2000;

/** What a member's metrics say of its peers, with the flaws that they have in etcd. */
export class PeerMetrics {
  /** Names of members that call their connected peers inactive, as after a late failure of a dial. */
  readonly stuck = new Set<string>();

  constructor(private readonly world: World) {}

  /** Those that it has dialled. A new peer that dials it counts as well, until its own dial has timed out. */
  active(member: RaftMember): string[] {
    const { raft } = this.world;
    const isNew = (other) =>
      Math.max(other.process.startedAt, member.process.startedAt) + DIAL_TIMEOUT_MS > this.world.now();
    const seems = (other) => raft.reaches(member, other) || (raft.reaches(other, member) && isNew(other));
    if (this.stuck.has(member.name)) return [];
    return raft.members.filter((other) => other !== member && seems(other)).map(({ id }) => id);
  }

  /** The peers report on the member's first URL after 5 s, and on any after 10 s. */
  registered(member: RaftMember): void {
    const { raft, timeline } = this.world;
    const { peerUrls, id } = member;
    const report = (reaches) => () => {
      if (member.peerUrls !== peerUrls) return;
      for (const { process } of raft.members.filter((peer) => peer !== member && reaches(peer)))
        process.roundTrips = { ...process.roundTrips, [id]: (process.roundTrips?.[id] ?? 0) + 0.001 };
    };
    timeline.after(
      5000,
      report((peer) => raft.reaches(peer, member) && (!raft.triesServiceFirst(member) || raft.serviceWorks(member))),
    );
    timeline.after(
      10_000,
      report((peer) => raft.reaches(peer, member)),
    );
  }
}
