import { minorOf } from "../../../config";
import { statusErrors } from "../../../engine/adapters/etcd/status-errors";
import {
  type AccountChange,
  type Authentication,
  type ClientCredentials,
  type EtcdPort,
  Failure,
  type Member,
  type MemberAddress,
  type MemberVersions,
  type PodAddress,
} from "../../../engine/ports";
import { subjectAltNames } from "../../../engine/x509/certificate";
import { copyToLearners, hashOf } from "./hashes";
import { accepts, acceptsClient } from "./leaves";
import type { EtcdProcess, RaftMember } from "./raft";
import { isRevoked } from "./revocation";
import type { World } from "./world";

/** Thrown by the thousand, and nobody reads where from: a stack trace would cost more than the call. */
class Hiccup extends Failure {
  constructor(message: string) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super("no-answer", message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

class Unreachable extends Hiccup {}
class Refused extends Hiccup {}

/** etcd's API over the simulated world: each call reaches one member, the way its client port serves. */
export class SimulatedEtcd implements EtcdPort {
  constructor(
    private readonly world: World,
    /** Called when leadership is moved on somebody's request. */
    private readonly moved: (from: string, to: string) => void = () => {},
    /** Called when a member is about to be defragmented. */
    private readonly defragmenting: (name: string) => void = () => {},
  ) {}

  async status(address: MemberAddress) {
    const { member, process } = this.enter(address);
    const { raft } = this.world;
    const leader = raft.leaderSeenBy(member);
    return {
      id: member.id,
      leader: leader?.id ?? "0",
      term: BigInt(raft.term),
      raftIndex: BigInt(member.stored),
      appliedIndex: BigInt(Math.min(member.stored, raft.committed)),
      revision: this.world.databases.revision,
      isLearner: member.isLearner,
      version: process.version,
      ...statusErrors([...(leader ? [] : ["etcdserver: no leader"]), ...this.alarmErrors()]),
    };
  }

  async memberList(address: MemberAddress): Promise<Member[]> {
    this.reachQuorum(address);
    return this.world.raft.members.map(({ id, name, peerUrls, clientUrls, isLearner }) => {
      const published = clientUrls.length > 0 ? name : "";
      return { id, name: published, peerUrls: [...peerUrls], clientUrls: [...clientUrls], isLearner };
    });
  }

  async updatePeerUrls(address: MemberAddress, id: string, peerUrls: string[]) {
    this.reachQuorum(address);
    const member = this.world.raft.members.find((candidate) => candidate.id === id);
    if (!member) throw new Failure("no-answer", "etcdserver: member not found");
    member.peerUrls = [...peerUrls];
    this.world.peerMetrics.registered(member);
    this.world.raft.changed();
  }

  async addLearner(address: MemberAddress, peerUrl: string) {
    this.reachQuorum(address);
    this.world.raft.addLearner(peerUrl);
    copyToLearners(this.world);
  }

  async promote(address: MemberAddress, id: string) {
    this.reachQuorum(address);
    copyToLearners(this.world);
    this.world.raft.promote(id);
  }

  async removeMember(address: MemberAddress, id: string) {
    this.reachQuorum(address);
    const { raft, pods } = this.world;
    const ordinal = raft.members.find((member) => member.id === id)?.ordinal;
    const pod = pods.find((each) => each.ordinal === ordinal);
    this.world.onRemoving(id);
    raft.remove(id);
    // Its process ends, and does not start again.
    if (pod) this.world.crashContainer(pod);
  }

  async moveLeader(address: MemberAddress, transfereeId: string) {
    const { member } = this.reachQuorum(address);
    const { raft } = this.world;
    const successor = raft.members.find((candidate) => candidate.id === transfereeId);
    if (raft.leader !== member) throw new Failure("no-answer", "etcdserver: not leader");
    if (!successor || successor.isLearner)
      throw new Failure("no-answer", "etcdserver: leader transferee is not a voter");
    if (!raft.leads(successor) || successor.stored < raft.committed)
      throw new Failure("no-answer", "etcdserver: leader transfer timed out");
    if (successor === member) return;
    raft.moveLeader(successor);
    this.moved(member.name, successor.name);
  }

  async accounts(address: MemberAddress) {
    this.reachQuorum(address);
    return { on: this.world.etcdUser !== undefined, ...structuredClone(this.world.accounts.known) };
  }

  async changeAccounts(address: MemberAddress, change: AccountChange) {
    this.reachQuorum(address);
    const { accounts } = this.world;
    accounts.change(change);
    if (change.kind === "enable") this.world.etcdUser = { name: "root", password: accounts.passwords.root ?? "" };
    if (change.kind === "disable") this.world.etcdUser = undefined;
    const { etcdUser } = this.world;
    if (etcdUser && change.kind === "set-password" && change.user === etcdUser.name)
      this.world.etcdUser = { ...etcdUser, password: change.password };
  }

  async versions(address: MemberAddress): Promise<MemberVersions> {
    const { member, process } = this.enter(address);
    const { cluster, downgradeTo } = this.world.raft.versions;
    const { version: server, snapshots } = process;
    if (minorOf(server) === "3.5") return { server, cluster, snapshots };
    return {
      server,
      cluster,
      snapshots,
      storage: `${member.data.storage}.0`,
      ...(downgradeTo !== undefined && { downgradeTo: `${downgradeTo}.0` }),
    };
  }

  async setDowngrade(address: MemberAddress, minor: string | undefined) {
    this.reachQuorum(address);
    const { versions } = this.world.raft;
    if (minor === undefined) versions.cancel();
    else versions.enable(minor);
  }

  async alarms(address: MemberAddress) {
    this.reachQuorum(address);
    return [...this.world.databases.alarms];
  }

  /** As Status reports them. */
  private alarmErrors(): string[] {
    return [...this.world.databases.alarms].map((alarm) => `memberID:1 alarm:${alarm} `);
  }

  async disarm(address: MemberAddress, alarm: string) {
    this.reachQuorum(address);
    this.world.databases.alarms.delete(alarm);
  }

  async storage(address: MemberAddress) {
    return this.world.databases.of(this.enter(address).member);
  }

  async hash(address: MemberAddress, revision: bigint | undefined) {
    const { member } = this.enter(address);
    if (member.isLearner) throw new Failure("no-answer", "etcdserver: rpc not supported for learner");
    return hashOf(this.world, member, revision);
  }

  async preload(address: MemberAddress) {
    this.enter(address);
  }

  async compact(address: MemberAddress, revision: bigint) {
    this.reachQuorum(address);
    return this.world.databases.compact(revision);
  }

  async defragment(address: MemberAddress) {
    const { member } = this.enter(address);
    this.defragmenting(member.name);
    await this.world.databases.defragment(member);
  }

  async authentication(address: MemberAddress): Promise<Authentication> {
    this.reach(address);
    const denied = this.denied(address);
    const { name = "", password } = address.user ?? {};
    if (denied && this.world.accounts.takesNoPassword(name)) return { on: true, denied, takesNoPassword: true };
    // Another user signs in, but may not list the roles.
    if (denied && name !== this.world.etcdUser?.name && password && this.world.accounts.passwords[name] === password)
      return { on: true, denied: "etcdserver: permission denied", lacksRole: true as const };
    if (denied) return { on: true, denied };
    this.reachQuorum(address);
    return { on: this.world.etcdUser !== undefined };
  }

  async probe(address: MemberAddress) {
    try {
      this.reach(address);
      return "accepted" as const;
    } catch (error) {
      return error instanceof Refused ? ("refused" as const) : ("unreachable" as const);
    }
  }

  async identity(address: PodAddress) {
    return this.find(address).member.id;
  }

  async peers(address: PodAddress) {
    return this.world.peerMetrics.active(this.find(address).member);
  }

  async roundTrips(address: PodAddress) {
    if (this.world.pods.some((pod) => pod.uid === address.uid && pod.isStopping && !pod.isOnFailedNode)) return {};
    return { ...this.find(address).process.roundTrips };
  }

  async forwards(address: MemberAddress) {
    const { member } = this.enter(address);
    if (this.world.raft.forwards(member)) return true;
    this.world.timeline.advance(700);
    return false;
  }

  async publicStatus(address: PodAddress) {
    const { member, process } = this.find(address);
    const { version } = process;
    return {
      id: member.id,
      version,
      // The log begins with an entry for each member.
      applied: this.world.raft.committed === 0 ? this.world.raft.members.length : member.stored,
      alarm: [...this.world.databases.alarms][0],
      revision: this.world.data.revisionOf(member),
      leads: this.world.raft.leader === member && this.world.raft.hasQuorum(),
      hasLeader: this.world.raft.leaderSeenBy(member) !== undefined,
    };
  }

  async registeredUrls(address: MemberAddress) {
    const { process } = this.find(address);
    if ((process.stage.peer === "tls") !== (address.scheme === "https"))
      throw new Refused(`${address.pod}:2380 speaks another scheme`);
    return this.world.raft.members.flatMap(({ peerUrls }) => peerUrls);
  }

  async servedCertificate(address: PodAddress, port: number, credentials: ClientCredentials | undefined) {
    const { process } = this.find(address);
    const now = this.world.now();
    // TLS 1.2 ends the handshake itself where the client's certificate does not do; TLS 1.3 only what comes after it.
    const { extraArgs, tls } = this.world.spec;
    const asks = port === 2380 || tls?.client.auth !== "none";
    if (extraArgs["tls-max-version"] === "TLS1.2" && asks && !accepts(process.trust, credentials?.certificate, now))
      throw new Refused(`${address.pod}:${port}: no TLS handshake`);
    const leaf = port === 2380 ? process.peerLeaf() : process.serverLeaf();
    if (!leaf) throw new Refused(`${address.pod}:${port} serves no TLS`);
    return leaf;
  }

  private find({ pod }: PodAddress): { member: RaftMember; process: EtcdProcess } {
    const member = this.world.raft.members.find((candidate) => candidate.name === pod);
    const { process } = member ?? {};
    if (!member || !process || this.world.now() < process.servingFrom) throw new Unreachable(`${pod}: no connection`);
    return { member, process };
  }

  /** Connects and is let in, or not, as the member's client stage says. */
  private reach(address: MemberAddress) {
    const found = this.find(address);
    const { stage, trust } = found.process;
    const { scheme, credentials } = address;
    if (scheme === "http") {
      if (stage.client === "tls") throw new Refused(`${address.pod}: client sent an HTTP request to an HTTPS server`);
      return found;
    }
    if (stage.client === "plain") throw new Refused(`${address.pod}: first record does not look like a TLS handshake`);
    // The operator's clock judges what the member shows, the member's what the operator shows.
    if (!accepts(credentials?.caBundle ?? "", found.process.serverLeaf(), this.world.wallClock()))
      throw new Refused(`${address.pod}: certificate signed by unknown authority`);
    // The update appends another certificate to its own, to try the revocation list.
    const own = credentials?.certificate?.replace(/\n\n[\s\S]*/, "\n");
    if (!acceptsClient(trust, own, this.world.now()) || isRevoked(found.process, credentials?.certificate))
      throw new Refused(`${address.pod}: bad certificate`);
    const flag = found.process.flags?.find((each) => each.startsWith("--client-cert-allowed-hostname="));
    const isShown = (name) => subjectAltNames(credentials.certificate).includes(`DNS:${name}`);
    if (flag && !flag.split("=")[1].split(",").some(isShown))
      throw new Refused(`${address.pod}: client certificate authentication failed`);
    return found;
  }

  /** As etcd 3.6.16 does, which tells nobody how it is whom it does not know. */
  private enter(address: MemberAddress) {
    const found = this.reach(address);
    const denied = this.denied(address);
    if (denied) throw new Failure("no-answer", denied);
    // A login goes through raft.
    if (this.world.etcdUser && address.user && !this.world.raft.leaderSeenBy(found.member))
      throw new Failure("no-answer", "etcdserver: request timed out");
    return found;
  }

  /** A client certificate names the user root; a password comes before it. */
  private denied({ scheme, credentials, user }: MemberAddress): string | undefined {
    const { etcdUser } = this.world;
    if (!etcdUser) return undefined;
    if (user) {
      const accepted = [user.password, user.formerPassword].includes(etcdUser.password);
      const same = user.name === etcdUser.name && accepted;
      return same || (user.orCertificate && credentials?.certificate)
        ? undefined
        : "etcdserver: authentication failed, invalid user ID or password";
    }
    return scheme === "https" && credentials?.certificate ? undefined : "etcdserver: user name is empty";
  }

  private reachQuorum(address: MemberAddress) {
    const found = this.enter(address);
    if (!this.world.raft.leaderSeenBy(found.member)) throw new Failure("no-answer", "etcdserver: request timed out");
    return found;
  }
}
