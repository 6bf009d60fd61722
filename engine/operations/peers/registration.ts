import { hasPeerService, withoutPeerService, withPeerService } from "../../../config";
import { type Cluster, FatalError, refreshMounts } from "../../cluster";
import {
  CACHED_MS,
  type ClusterHealth,
  type Dial,
  failedDials,
  HealthCheck,
  notForwarding,
  type Registration,
  register,
  type Voter,
  waitOut,
} from "../../members";
import { whyUnreachable } from "./causes";

/** An attempt fails after 10 s. A new Service gets this many attempts to reach DNS caches and kube-proxy. */
const TRIALS = Math.ceil(CACHED_MS / 10_000);

/**
 * Registers every voter under its Service, and verifies that all other voters reach it there. No connection is closed.
 * The leader comes last, because lease renewals use its URL immediately. On failure, reverts the URLs that do not work
 * and throws `FatalError`.
 */
export async function registerServices(cluster: Cluster): Promise<void> {
  const proven = new Set<string>();
  let failures = 0;
  const next = async (): Promise<{ done: boolean } | string> => {
    const verdict = await new HealthCheck(cluster).ask();
    if (typeof verdict === "string") return verdict;
    const trial = new Trial(cluster, verdict);
    const group = trial.nextGroup(proven);
    if (group.length === 0) return { done: true };
    const failed = await trial.run(group);
    const unreached = group.filter(({ id }) => failed.some(({ to }) => to.id === id));
    for (const voter of group) if (!unreached.includes(voter)) proven.add(voter.id);
    // An interrupted update may have left a member with a certificate from before its Secret got the name back.
    if (unreached.length > 0 && failures === 0 && cluster.spec.tls) await refreshMounts(cluster, verdict.seen!.pods);
    if (unreached.length < group.length || ++failures < TRIALS) return { done: false };
    for (const voter of unreached) await trial.set(voter, withoutPeerService);
    throw new FatalError("ETCD_PEER_SERVICE_UNREACHABLE", await whyUnreachable(cluster, failed));
  };
  while (!(await cluster.wait("ETCD_QUORUM_AT_RISK", "the members to test each other's Services", next)));
}

class Trial {
  private readonly voters: Voter[];

  constructor(
    private readonly cluster: Cluster,
    private readonly verdict: ClusterHealth,
  ) {
    this.voters = verdict.voters ?? [];
  }

  /** An interrupted update may have left a registration unverified, so existing registrations are tested too. */
  nextGroup(proven: Set<string>): Voter[] {
    const open = this.voters.filter(({ id }) => !proven.has(id));
    const harmless = open.filter((voter) => !this.isUntriedLeader(voter));
    return harmless.length > 0 ? harmless : open;
  }

  async run(group: Voter[]): Promise<Dial[]> {
    const registered: Registration[] = [];
    for (const voter of group) registered.push(await this.set(voter, withPeerService));
    const leader = registered.find(({ id }) => id === this.verdict.leaderId);
    const stalled = leader ? await this.protectLeases(leader) : [];
    const others = registered.filter((each) => each !== leader || stalled.length === 0);
    if (others.length > 0) return [...stalled, ...(await failedDials(this.cluster, this.voters, others))];
    await waitOut(this.cluster, CACHED_MS / TRIALS);
    return stalled;
  }

  /**
   * An address that drops packets would delay every lease renewal, so check the leader's URL without waiting for the
   * probes.
   */
  private async protectLeases(leader: Registration): Promise<Dial[]> {
    const followers = this.voters.filter(({ id }) => id !== leader.id);
    const names = await notForwarding(this.cluster, followers);
    if (names.length > 0) await this.set(leader, withoutPeerService);
    return followers.filter(({ pod }) => names.includes(pod.name)).map((from) => ({ from, to: leader }));
  }

  set(voter: Voter, change: typeof withPeerService): Promise<Registration> {
    const urls = change(this.cluster.spec, voter.pod.ordinal, this.urlsOf(voter));
    return register(this.cluster, this.verdict.seen!.pods, voter, urls);
  }

  private isUntriedLeader(voter: Voter): boolean {
    return (
      voter.id === this.verdict.leaderId && !hasPeerService(this.cluster.spec, voter.pod.ordinal, this.urlsOf(voter))
    );
  }

  private urlsOf({ id }: Voter): string[] {
    return this.verdict.members.find((member) => member.id === id)!.peerUrls;
  }
}
