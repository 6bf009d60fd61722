import { clientUrl, type EtcdSpec, memberName, peerUrl, remembered } from "../../../config";
import { Failure } from "../../../engine/ports";
import { subjectAltNames } from "../../../engine/x509/certificate";
import type { Stage } from "../../../manifests";
import type { Network } from "./network";
import type { Durations } from "./timeline";
import { ClusterVersions, type MemberVersion, type VersionedData } from "./versions";

const namesIn = remembered(String, subjectAltNames);

/** A running etcd process: what it read when it started, and what it re-reads. */
export interface EtcdProcess extends MemberVersion {
  stage: Stage;
  flags?: string[] | undefined;
  /** CA certificates, read once at start. */
  trust: string;
  /** The leaf it shows to peers: re-read on every handshake, so it follows the mounted files. */
  peerLeaf: () => string | undefined;
  serverLeaf: () => string | undefined;
  /** The revocation list in base64, which is also read at every handshake. */
  crl?: () => string | undefined;
  startedAt: number;
  /** Answers clients from then on: a pod may be Ready before. */
  servingFrom: number;
  /** Has caught up with the leader from then on. */
  caughtUpAt: number;
  /** By ID of the peer: the sum of what its probes have measured. */
  roundTrips?: Record<string, number>;
}

/** A member in the raft membership. What it has stored outlives its process: it is on its volume. */
export interface RaftMember {
  id: string;
  name: string;
  ordinal: number;
  peerUrls: readonly string[];
  /** Published once it has begun. */
  clientUrls: string[];
  isLearner: boolean;
  /** An update has added it, and has not promoted it yet. */
  joins?: boolean;
  /** Whether it belongs to a StatefulSet of somebody else. */
  isOld?: boolean;
  /** Whether its volume holds a member: not before its first start, and not once the volume was lost. */
  begun: boolean;
  /** Its volume was lost, and nobody has added it anew. */
  lost: boolean;
  /** Its volume names its peers by a domain that does not resolve. */
  stranded?: boolean;
  /** Number of entries on its volume. */
  stored: number;
  data: VersionedData;
  process?: EtcdProcess;
}

/** Whether a handshake with that leaf goes through now, and until when the answer stays as it is. */
export interface Handshakes {
  accepted(bundle: string, leaf: string | undefined): boolean;
  acceptedAsClient(bundle: string, leaf: string | undefined): boolean;
  unchangedUntil(leaf: string | undefined): number;
}

/** The etcd members, with what matters of raft: who can talk to whom, who leads, what is committed. */
export class Raft {
  members: RaftMember[] = [];
  voters: RaftMember[] = [];
  leader: RaftMember | undefined;
  readonly versions: ClusterVersions;
  term = 1;
  /** Entries that a majority has stored: each is a write that somebody was told is safe. */
  committed = 0;
  lastCommitAt = 0;
  /** Counts what changes who can reach whom. */
  topology = 0;
  /** How many members were added. */
  private added = 0;
  private leaderlessSince: number | undefined;
  private electionMs = 0;
  majority = 1;
  /** Who can dial whom, and who would have a majority: known until the topology changes. */
  private dials: (boolean | undefined)[] = [];
  private majorities: (boolean | undefined)[] = [];
  /** When a leaf that a member shows next runs out, or begins to hold. */
  private leavesTurn: number | undefined;
  private readonly open = new WeakMap<EtcdProcess, Set<EtcdProcess>>();

  constructor(
    private readonly spec: EtcdSpec,
    private readonly handshakes: Handshakes,
    private readonly durations: Durations,
    private readonly network: Network,
  ) {
    this.versions = new ClusterVersions(spec.version, durations);
    this.versions.snapshot = () => {
      for (const { data } of this.members) data.bygone = false;
    };
  }

  /** A cluster's first start: every member is registered under the URL that it listens on. */
  bootstrap(scheme: "http" | "https", learner?: number, size = this.spec.replicas): void {
    this.members = Array.from({ length: size }, (_, ordinal) => ({
      id: `a${ordinal}`,
      name: memberName(this.spec, ordinal),
      ordinal,
      peerUrls: [peerUrl(this.spec, ordinal, scheme)],
      clientUrls: [],
      isLearner: ordinal === learner,
      begun: false,
      lost: false,
      stored: 0,
      data: { storage: this.versions.cluster, bygone: false },
    }));
    this.changed();
  }

  /** The data of a snapshot names the first member alone. Nothing that was acknowledged later counts any more. */
  restore(scheme: "http" | "https", ordinal: number): RaftMember {
    this.bootstrap(scheme);
    this.added += 1;
    const clientUrls = [clientUrl(this.spec, ordinal, scheme)];
    this.members = [{ ...this.members[ordinal]!, id: `r${this.added}`, begun: true, clientUrls }];
    this.committed = 0;
    this.leader = undefined;
    this.changed();
    return this.members[0]!;
  }

  /** Its first start on an empty volume: from then on the volume is a member's. */
  begin(member: RaftMember, scheme: "http" | "https"): void {
    member.begun = true;
    member.clientUrls = [clientUrl(this.spec, member.ordinal, scheme)];
  }

  /**
   * Whether a voter may lose its volume while no acknowledged write is lost with it: those that are left are a
   * majority, and none of them could be elected without what is acknowledged.
   */
  canLose(member: RaftMember): boolean {
    const left = this.voters.filter((voter) => voter !== member && voter.begun && !voter.lost);
    const without = left.filter(({ stored }) => stored < this.committed).length;
    return member.begun && !member.lost && !member.isLearner && left.length >= this.majority && without === 0;
  }

  lose(member: RaftMember): void {
    member.lost = true;
    member.begun = false;
    member.stored = 0;
    this.changed();
  }

  /** `etcdctl member remove`, then `member add`: another member, under the URL that it will listen on. */
  readmit(member: RaftMember, scheme: "http" | "https"): void {
    member.id = `${member.id}+`;
    member.lost = false;
    member.clientUrls = [];
    member.peerUrls = [peerUrl(this.spec, member.ordinal, scheme)];
    // It gets the leader's last snapshot, and all entries after that.
    member.data = { storage: this.versions.cluster, bygone: this.leader?.data.bygone ?? false };
    this.changed();
  }

  /** etcd takes a change of the membership from a quorum that has everything, and not before all others have begun. */
  canReplace(member: RaftMember): boolean {
    const others = this.voters.filter((voter) => voter !== member && voter.begun);
    const ready = others.filter((voter) => voter.process && voter.stored >= this.committed);
    return this.hasQuorum() && ready.length >= this.majority;
  }

  /** `member add --learner`, as strict as etcd is by default: all voters must be there, and there is one learner at most. */
  addLearner(url: string): void {
    const ordinal = Array.from({ length: 9 }, (_, each) => each).find((each) =>
      (["http", "https"] as const).some((scheme) => peerUrl(this.spec, each, scheme) === url),
    );
    if (ordinal === undefined) throw new Error(`nobody will listen on ${url}`);
    if (this.members.some((member) => member.ordinal === ordinal))
      throw new Failure("no-answer", "etcdserver: Peer URLs already exists");
    if (this.members.some(({ isLearner }) => isLearner))
      throw new Failure("no-answer", "etcdserver: too many learner members in cluster");
    this.assertHealthy(this.voters, this.voters.length);
    this.added += 1;
    this.members.push({
      id: `b${ordinal}${this.added}`,
      name: memberName(this.spec, ordinal),
      ordinal,
      peerUrls: [url],
      clientUrls: [],
      isLearner: true,
      joins: true,
      begun: false,
      lost: false,
      stored: 0,
      data: { storage: this.versions.cluster, bygone: this.leader?.data.bygone ?? false },
    });
    this.members.sort((a, b) => a.ordinal - b.ordinal);
    this.changed();
  }

  promote(id: string): void {
    const learner = this.members.find((member) => member.id === id);
    if (!learner) throw new Failure("no-answer", "etcdserver: member not found");
    if (!learner.isLearner) throw new Failure("no-answer", "etcdserver: can only promote a learner member");
    if (!learner.process || learner.stored < 0.9 * (this.leader?.stored ?? 0))
      throw new Failure("no-answer", "etcdserver: can only promote a learner member which is in sync with leader");
    learner.isLearner = false;
    learner.joins = false;
    this.changed();
  }

  /** etcd refuses to remove a voter that is there if too few others are. */
  remove(id: string): void {
    const member = this.members.find((each) => each.id === id);
    if (!member) throw new Failure("no-answer", "etcdserver: member not found");
    const others = this.voters.filter((voter) => voter !== member);
    if (!member.isLearner && member.process) this.assertHealthy(others, Math.floor(others.length / 2) + 1);
    // The removal is an entry of the log: the majority that commits it has all earlier ones.
    for (const voter of this.voters.toSorted((a, b) => b.stored - a.stored).slice(0, this.majority))
      if (voter.process) voter.stored = Math.max(voter.stored, this.committed);
    this.members = this.members.filter((each) => each !== member);
    if (this.leader === member) this.leader = undefined;
    this.changed();
  }

  private assertHealthy(members: RaftMember[], least: number): void {
    const { leader } = this;
    const there = members.filter((member) => leader && (member === leader || this.reaches(leader, member)));
    if (there.length < least) throw new Failure("no-answer", "etcdserver: unhealthy cluster");
  }

  /** As `etcdctl member add` prints it, and as etcd compares it with the membership when a member joins. */
  initialCluster(): string {
    return this.members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(",");
  }

  /** To be called when the membership, a process, its files or a registered URL has changed. */
  changed(): void {
    this.voters = this.members.filter((member) => !member.isLearner);
    this.majority = Math.floor(this.voters.length / 2) + 1;
    this.topology += 1;
    this.dials = [];
    this.majorities = [];
    this.leavesTurn = undefined;
  }

  /** Whether `from` can open a connection to `to`, if the network lets it. */
  canDial(from: RaftMember, to: RaftMember): boolean {
    const pair = from.ordinal * 100 + to.ordinal;
    this.dials[pair] ??= this.dial(from, to);
    return this.dials[pair]!;
  }

  /** Dialling rotates through the registered URLs. */
  private dial(from: RaftMember, to: RaftMember): boolean {
    const [dialler, listener] = [from.process, to.process];
    if (!dialler || !listener || from.stranded || to.stranded) return false;
    const scheme = listener.stage.peer === "tls" ? "https" : "http";
    if (!to.isOld && !to.peerUrls.includes(peerUrl(this.spec, to.ordinal, scheme))) return false;
    if (!this.network.admits(dialler.flags, listener.flags)) return false;
    if (scheme === "http") return true;
    // With TLS, the listener looks up the names in the certificate of the dialler.
    return (
      !this.network.hinders(listener.flags) &&
      dialler.stage.peer !== "plain" &&
      this.handshakes.accepted(dialler.trust, listener.peerLeaf()) &&
      this.handshakes.acceptedAsClient(listener.trust, dialler.peerLeaf())
    );
  }

  /** Messages flow over whichever connection could be made, in either direction, or is open since earlier. */
  linked(a: RaftMember, b: RaftMember): boolean {
    if (a === b) return a.process !== undefined;
    return this.reaches(a, b) || this.reaches(b, a);
  }

  reaches(from: RaftMember, to: RaftMember): boolean {
    return (
      (this.canDial(from, to) || this.isOpen(from, to)) &&
      this.network.carries(from.ordinal, to.ordinal, this.serviceWorks(to))
    );
  }

  /** Whether a member is registered under its Service, and peers get through to it there. */
  serviceWorks({ name, ordinal, peerUrls, process }: RaftMember): boolean {
    if (peerUrls.length === 1 || !process) return false;
    const host = `${name}-peer.${this.spec.namespace}.svc.cluster.local`;
    const fate = this.network.service(ordinal);
    if (process.stage.peer !== "tls") return peerUrls.includes(`http://${host}:2380`) && fate !== "dropped";
    return (
      peerUrls.includes(`https://${host}:2380`) &&
      fate === "forwarded" &&
      namesIn(process.peerLeaf()).includes(`DNS:${host}`)
    );
  }

  triesServiceFirst({ peerUrls }: RaftMember): boolean {
    return peerUrls[0].includes("-peer.");
  }

  /** Whether a member can pass the renewal of a lease on to the leader. */
  forwards(member: RaftMember): boolean {
    const leader = this.leaderSeenBy(member);
    if (!leader || leader === member) return leader === member;
    const hangs = this.triesServiceFirst(leader) && this.network.service(leader.ordinal) === "dropped";
    return !hangs && this.reaches(member, leader);
  }

  /** Certificates are looked at when a connection is made: those between processes that run now outlive other leaves. */
  keepConnections(): void {
    for (const a of this.members)
      for (const b of this.members) if (a !== b && this.linked(a, b)) this.remember(a.process!, b.process!);
  }

  /** A leaf that runs out ends no connection; those to come are judged anew. */
  private passTime(now: number): void {
    this.leavesTurn ??= Math.min(
      ...this.members.map(({ process }) => this.handshakes.unchangedUntil(process?.peerLeaf())),
    );
    if (now < this.leavesTurn) return;
    this.keepConnections();
    this.changed();
  }

  private remember(a: EtcdProcess, b: EtcdProcess): void {
    this.open.set(a, (this.open.get(a) ?? new Set()).add(b));
  }

  private isOpen({ process: a }: RaftMember, { process: b }: RaftMember): boolean {
    return a !== undefined && b !== undefined && this.open.get(a)?.has(b) === true;
  }

  /** The leader that a member sees. */
  leaderSeenBy(member: RaftMember): RaftMember | undefined {
    const { leader } = this;
    return leader && this.leads(leader) && this.linked(member, leader) ? leader : undefined;
  }

  /** Whether there is a leader with a majority behind it: what every linearizable request needs. */
  hasQuorum(): boolean {
    return this.leader !== undefined && this.leads(this.leader);
  }

  /** Whether this member, as leader, would have a majority of voters linked to it. */
  leads(candidate: RaftMember): boolean {
    this.majorities[candidate.ordinal] ??=
      this.voters.filter((voter) => this.linked(candidate, voter)).length >= this.majority;
    return this.majorities[candidate.ordinal]!;
  }

  moveLeader(to: RaftMember): void {
    this.leader = to;
    this.term += 1;
  }

  tick(now: number): void {
    this.passTime(now);
    if (this.hasQuorum()) {
      this.leaderlessSince = undefined;
      this.replicate(now);
    } else this.elect(now);
    this.versions.tick(now, this);
  }

  private elect(now: number): void {
    if (this.leaderlessSince === undefined) {
      this.leaderlessSince = now;
      this.electionMs = this.durations.between(300, 2500);
    }
    if (now - this.leaderlessSince < this.electionMs) return;
    const next = this.durations.pick(this.voters.filter((voter) => this.electable(voter)));
    if (next) this.moveLeader(next);
    this.leaderlessSince = undefined;
  }

  /** A majority must grant its vote: nobody votes for a member that has stored less than itself. */
  private electable(candidate: RaftMember): boolean {
    if (!candidate.process) return false;
    const granting = this.voters.filter((voter) => this.linked(candidate, voter) && voter.stored <= candidate.stored);
    return granting.length >= this.majority;
  }

  /** One write of a client that never rests; the leader acknowledges it once a majority has stored it. */
  private replicate(now: number): void {
    const { leader } = this;
    if (!leader) return;
    const entry = Math.max(leader.stored, this.committed) + 1;
    const following = this.members.filter(
      (member) => this.linked(leader, member) && (member === leader || now >= (member.process?.caughtUpAt ?? now)),
    );
    leader.stored = entry;
    for (const member of following) member.stored = entry;
    if (following.filter((member) => !member.isLearner).length < this.majority) return;
    this.committed = entry;
    this.lastCommitAt = now;
  }
}
