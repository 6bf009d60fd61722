import { accepts, holdsNow, nextTurnOf, trusts } from "./leaves";
import { secretsOf } from "./pods";
import type { EtcdProcess, RaftMember } from "./raft";
import type { World } from "./world";

/** Judges the leaves that members show each other: whether one is refused, and why nobody can be blamed for that. */
export class LeafJudge {
  private readonly judged = new Map<string, { trust: string; until: number; answer: boolean }>();

  constructor(private readonly world: World) {}

  /**
   * Whether a member would refuse what is in the Secrets, or served, because cert-manager has renewed leaves by itself
   * since the CA behind their issuer was renewed.
   */
  distrusts(member: RaftMember): boolean {
    const { unattended, secrets } = this.world.certManager;
    const { process } = member;
    if (unattended.size === 0 || !process?.trust) return false;
    const served = this.world.raft.members.flatMap(({ process: other }) => [other?.peerLeaf(), other?.serverLeaf()]);
    const mounted = this.world.pods
      .flatMap(({ template }) => secretsOf(template))
      .map((name) => secrets.get(name)?.certificate);
    return [...served, ...mounted].some((leaf) => leaf && unattended.has(leaf) && !trusts(process.trust, leaf));
  }

  /** Whether a member shows a leaf that nobody accepts any more, or yet: an update has another issued. */
  isOutOfTime({ process }: RaftMember): boolean {
    return (
      process !== undefined && [process.peerLeaf(), process.serverLeaf()].some((leaf) => this.hasRunOut(process, leaf))
    );
  }

  /** Asked at every tick, and the answer stays the same for weeks. */
  private hasRunOut({ trust }: EtcdProcess, leaf: string | undefined): boolean {
    if (leaf === undefined) return false;
    const judged = this.judged.get(leaf);
    if (judged?.trust === trust && this.world.now() < judged.until) return judged.answer;
    // The CA that a member trusts may run out although the issuer has renewed it.
    const answer =
      !holdsNow(leaf, this.world.now()) || (trusts(trust, leaf) && !accepts(trust, leaf, this.world.now()));
    this.judged.set(leaf, { trust, until: nextTurnOf(leaf, this.world.now()), answer });
    return answer;
  }
}
