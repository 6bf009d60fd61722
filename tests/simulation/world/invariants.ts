import { ledgerName, trustBundleName } from "../../../config";
import type { Ledger } from "../../../engine/requests";
import { PLAIN, type PlaneStage, type Stage, stageOf } from "../../../manifests";
import { CopyJudge } from "./data/copy-judge";
import { usersOf } from "./kube-port";
import { LeafJudge } from "./leaf-judge";
import { Leases } from "./leases";
import { trusts } from "./leaves";
import { bundleOf, secretsOf } from "./pods";
import type { EtcdProcess, RaftMember } from "./raft";
import { BEGINNING } from "./timeline";
import type { World } from "./world";

/** An outage that is younger than this may have begun after the gate was asked: nobody could know. */
const UNKNOWABLE_MS = 5000;
/** The engine reads the template right before an eviction. An edit between these two calls cannot be seen. */
const UNSEEN_MS = 100;

/** The engine asks for room, then asks the members, and evicts. What closes between these calls cannot be seen. */
const UNASKED_MS = 300;

/** With a majority running, elections and restarts keep writes waiting no longer than this. */
const LONGEST_STALL_MS = 20_000;

/**
 * What must hold after everything that happens. Broken promises are collected, not thrown: an error inside a port
 * call would look to the engine like a hiccup of the network.
 */
export class Invariants {
  readonly broken: string[] = [];
  private readonly told = new Set<string>();
  checks = 0;
  /** How often the engine had leadership moved, and evicted a pod. */
  readonly moves: { from: string; to: string }[] = [];
  readonly evictions: string[] = [];
  readonly defragmentations: string[] = [];
  /** Members that the engine took down and that are not back yet. */
  private readonly takenDown = new Set<RaftMember>();
  private readonly downSince = new Map<RaftMember, number>();
  private readonly leaderlessSince = new WeakMap<EtcdProcess, number>();
  private majoritySince: number | undefined;
  /** When the engine last restarted a member while none was running, or all refused each other. */
  private revivedAllAt = Number.NEGATIVE_INFINITY;
  private leading: { member?: RaftMember; since: number } = { since: 0 };
  private leavesSeen = "";
  private bundleSeen = "";
  private seen: { topology: number; workload: unknown } | undefined;
  /** Pods were made again behind the engine's back: they are reachable one way only until it registers them. */
  podsReplaced = false;
  /** A leaf that a member shows has run out, or was deleted with its key, and no update has replaced it since. */
  ranOut = false;

  private readonly leaves: LeafJudge;
  private readonly leases: Leases;
  readonly copies: CopyJudge;

  constructor(private readonly world: World) {
    this.leaves = new LeafJudge(world);
    this.leases = new Leases(
      world,
      (member) => this.isRefused(member) || this.isHindered(member) || world.kubelet.showsReverted(member),
    );
    this.copies = new CopyJudge(world, (what) => this.fail(what));
    world.onWrongStart = (what) => this.fail(what);
    world.onEmptyStart = (what) => this.fail(what);
    world.onOldStopped = (name) => this.fail(`the pod of ${name} is deleted, which is still a member`);
    world.onRemoving = (id) => {
      const member = world.raft.voters.find((each) => each.id === id);
      const pod = world.pods.find(({ name }) => name === member?.name);
      if (pod?.ready && world.available(member)) this.checkWithout(pod.name, "removed");
    };
    world.onLostLeaf = () => {
      this.ranOut = true;
    };
    world.onStep = () => {
      this.noteAvailability();
      this.check();
    };
  }

  /** After every step. */
  check(): void {
    const { world } = this;
    if (!world.workload || world.founding.isStranded) return;
    this.checks += 1;
    this.ranOut ||= world.raft.members.some((member) => this.leaves.isOutOfTime(member));
    this.noteRecovery();
    this.noteLeader();
    this.checkProgress();
    this.checkAcknowledged();
    for (const { name } of this.leases.expired()) this.fail(`a lease expires that is renewed through ${name}`);
    this.copies.check();
    this.checkLeaves();
    for (const refusal of world.clients.newRefusals()) this.fail(refusal);
    if (world.raft.members.length === 1 || !this.stagesChanged()) return;
    this.checkNeighbours();
    this.checkTemplate();
  }

  /** A pod is about to be evicted on the engine's behalf. */
  evicting(name: string): void {
    const { raft } = this.world;
    this.noteAvailability();
    const isFollower = raft.leader !== undefined && raft.leader.name !== name;
    if (this.ledger().restoring?.phase === "stopped" && isFollower) return;
    this.evictions.push(name);
    const { workload } = this.world;
    const isSeen = workload?.edited && this.world.now() - workload.editedAt > UNSEEN_MS;
    if (isSeen && workload.known && workload.shownRevision === workload.observed.revision)
      this.fail(`${name} is restarted from a template that somebody else has edited`);
    const target = raft.members.find((member) => member.name === name);
    const pod = this.world.pods.find((candidate) => candidate.name === name);
    if (!target || target.isLearner || target.stranded) return;
    const closure = this.world.room.refusal(UNASKED_MS);
    if (closure && pod?.ready && !this.isToLeave(target))
      this.fail(`${name} is stopped although its next pod meets a ${closure}`);
    if (!raft.hasQuorum() && raft.voters.every((voter) => this.leaves.distrusts(voter)))
      this.revivedAllAt = this.world.now();
    // It is no part of a quorum, and has been none for longer than an election takes.
    if (this.world.now() - (this.leaderlessSince.get(target.process) ?? Number.POSITIVE_INFINITY) > UNKNOWABLE_MS) {
      if (!raft.hasQuorum()) this.revivedAllAt = this.world.now();
      if (!this.isRefused(target)) {
        this.podsReplaced ||= raft.voters.filter((voter) => !this.world.available(voter)).length > 1;
        this.takenDown.add(target);
        return;
      }
    }
    if (this.isRefused(target)) return;
    this.checkHandover(target);
    if (
      pod?.revision === this.world.workload?.observed.revision &&
      !this.world.extraReadinessMs &&
      !this.ledger().mustRestart?.includes(pod.uid) &&
      !this.isToLeave(target)
    )
      this.fail(`${name} is restarted although it is on the newest revision`);
    // It serves nothing. Without a quorum, nobody can register it under the URL of its new stage before it starts.
    if (pod?.phase === "waiting" && pod.trouble && !target.process) {
      if (!raft.voters.some(({ process }) => process)) this.revivedAllAt = this.world.now();
      this.podsReplaced ||= raft.voters.filter((voter) => !this.world.available(voter)).length > 1;
      this.takenDown.add(target);
      return;
    }
    for (const other of this.takenDown) {
      if (other !== target) this.fail(`${name} is restarted while ${other.name}, restarted before, is not back`);
    }
    if (this.world.available(target)) {
      if (pod?.ready) this.checkWithout(name, "restarted");
      for (const other of raft.voters) {
        if (other !== target && this.outageWasKnown(other)) {
          this.fail(`${name} is healthy and is restarted while ${other.name} is unavailable`);
        }
      }
    }
    this.takenDown.add(target);
  }

  private noteLeader(): void {
    const { leader } = this.world.raft;
    if (leader !== this.leading.member) this.leading = { member: leader, since: this.world.now() };
  }

  /** An election between the last question and the eviction cannot be seen. */
  private checkHandover(target: RaftMember): void {
    const { world } = this;
    this.noteLeader();
    if (target !== this.leading.member || !world.available(target) || world.now() - this.leading.since <= UNSEEN_MS)
      return;
    // Nobody can ask for a handover whose client certificate the leader does not trust.
    const clientLeaves = [...world.certManager.secrets]
      .filter(([name]) => name.includes("client"))
      .map(([, { certificate }]) => certificate);
    const { stage, trust } = target.process!;
    if (
      stage.client === "tls" &&
      clientLeaves.some((leaf) => world.certManager.unattended.has(leaf) && !trusts(trust, leaf))
    )
      return;
    if (world.raft.voters.some((other) => other !== target && world.available(other) && !this.isRefused(other)))
      this.fail(`${target.name} is stopped while it leads, although it could hand over`);
  }

  /** Fewer replicas stop members without any eviction. */
  scaling(replicas: number): void {
    const { world } = this;
    if (replicas >= world.replicas || world.raft.committed === 0 || this.isRestoring()) return;
    if (world.raft.voters.every(({ lost }) => lost)) return;
    for (const { name, ordinal, isOld } of world.raft.voters)
      if (!isOld && ordinal >= replicas && ordinal < world.replicas)
        this.fail(`the workload drops the pod of the voter ${name}`);
  }

  private isRestoring(): boolean {
    return this.ledger().restoring?.phase !== undefined;
  }

  private ledger(): Partial<Ledger> {
    return JSON.parse(this.world.configMaps.get(ledgerName(this.world.spec))?.data["ledger.json"] ?? "{}");
  }

  /** A claim of somebody else goes only on request, and only if it has the data of a member. */
  private checkOrigin(claim: string): void {
    const { volumes, workload, raft } = this.world;
    const origin = volumes.originOf(claim);
    if (!origin) return;
    const isAsked = workload?.isReplacing || this.isRestoring();
    if (!isAsked || raft.committed === 0 || volumes.dataOf(claim) === undefined)
      this.fail(`${claim} is deleted, which the cluster has not made (${origin})`);
  }

  /** A member is about to be defragmented on the engine's behalf, and answers nobody meanwhile. */
  defragmenting(name: string): void {
    const { raft, disturbedAt } = this.world;
    this.noteAvailability();
    this.defragmentations.push(name);
    this.checkWithout(name, "defragmented");
    for (const other of raft.voters)
      if (other.name !== name && this.outageWasKnown(other))
        this.fail(`${name} is defragmented while ${other.name} is unavailable`);
    // Another member may have taken over a moment ago.
    const isCalm = disturbedAt === undefined || this.world.now() - disturbedAt > UNKNOWABLE_MS;
    if (raft.leader?.name === name && raft.voters.length > 1 && isCalm)
      this.fail(`${name} is defragmented while it leads`);
  }

  deleting(kind: string, name: string): void {
    const users = usersOf(this.world, kind, name);
    if (users.length > 0) this.fail(`${kind} ${name} is deleted while ${users.join(", ")} mounts it`);
    if (kind !== "PersistentVolumeClaim") return;
    this.checkOrigin(name);
    this.copies.deleting(name);
    if (this.world.replicas > 0 && this.world.volumes.isOfMember(name))
      this.fail(`${kind} ${name} is deleted with the data of a member`);
  }

  moved(from: string, to: string): void {
    this.moves.push({ from, to });
    this.checkLinks(`${to} is made the leader`, (pair) => pair.includes(to));
    if (!this.isJustDisturbed()) this.leases.handedOver();
    // Members of another StatefulSet do not tell whom they have dialled.
    this.checkRenewals(`${to} is made the leader`, ({ isOld }) => !isOld);
  }

  /** The clients of a member move to the others, of which any may have to lead. */
  private checkWithout(name: string, deed: string): void {
    this.checkLinks(`${name} is ${deed}`, (pair) => !pair.includes(name));
    this.checkRenewals(`${name} is ${deed}`, (member) => member.name !== name);
  }

  private checkRenewals(deed: string, matters: (member: RaftMember) => boolean): void {
    if (this.isJustDisturbed()) return;
    for (const { name } of this.leases.stalled().filter((each) => matters(each) && !this.isHindered(each)))
      this.fail(`${deed} while ${name} cannot renew leases`);
  }

  private isJustDisturbed(): boolean {
    return this.world.now() - (this.world.disturbedAt ?? 0) <= UNKNOWABLE_MS;
  }

  /** These pairs of running voters are connected. Members of another StatefulSet do not tell it of each other. */
  private checkLinks(deed: string, matters: (pair: string[]) => boolean): void {
    const { raft } = this.world;
    if (this.isJustDisturbed()) return;
    const up = raft.voters.filter((voter) => voter.process?.servingFrom <= this.world.now() && !this.isRefused(voter));
    for (const [index, a] of up.entries())
      for (const b of up.slice(index + 1))
        if (
          matters([a.name, b.name]) &&
          !(a.isOld && b.isOld) &&
          !(this.isHindered(a) && this.isHindered(b)) &&
          !raft.linked(a, b)
        )
          this.fail(`${deed} while ${a.name} and ${b.name} are not connected`);
  }

  /** Such a member is stopped before it is removed. */
  private isToLeave({ name, ordinal }: RaftMember): boolean {
    const { data, workload } = this.world;
    // The command keeps the progress of a replacement in its own record.
    const { annotations } = JSON.parse(this.world.configMaps.get("db-lock")?.data["record.json"] ?? "{}");
    const isRecorded = JSON.parse(annotations?.["pulumi-etcd/replacing"] ?? "{}").token?.startsWith(name) === true;
    return ordinal >= data.update?.spec.replicas || workload?.isReplacingMember(name) === true || isRecorded;
  }

  /** The first time that a promise is broken is the one that tells something. */
  fail(what: string): void {
    if (this.told.has(what)) return;
    this.told.add(what);
    this.broken.push(`${((this.world.now() - BEGINNING) / 1000).toFixed(1)} s: ${what}`);
  }

  /**
   * Whom others may not accept, and through no fault of an update. Where leaves have run out or are gone, new ones come
   * before the members trust their CA, and members are restarted without the gate: writes may wait, and none is lost.
   */
  private isRefused(member: RaftMember): boolean {
    return this.ranOut || this.leaves.distrusts(member);
  }

  /** Its own settings keep it from dialling the others. */
  private isHindered({ process }: RaftMember): boolean {
    return this.world.network.hinders(process?.flags);
  }

  private stagesChanged(): boolean {
    const { raft, workload } = this.world;
    const same = this.seen?.topology === raft.topology && this.seen.workload === workload?.object;
    this.seen = { topology: raft.topology, workload: workload?.object };
    return !same;
  }

  /** Looked at after every call: a member may be back for less than a tick before something else happens to it. */
  private noteRecovery(): void {
    for (const member of [...this.takenDown, ...this.downSince.keys()]) {
      if (!this.world.available(member) && this.world.raft.members.includes(member)) continue;
      this.takenDown.delete(member);
      this.downSince.delete(member);
    }
  }

  private noteAvailability(): void {
    for (const member of this.world.raft.voters) {
      const { process } = member;
      if (this.world.raft.leaderSeenBy(member)) this.leaderlessSince.delete(process);
      else if (process && !this.leaderlessSince.has(process)) this.leaderlessSince.set(process, this.world.now());
      if (this.world.available(member)) this.downSince.delete(member);
      else if (!this.downSince.has(member)) this.downSince.set(member, this.world.now());
    }
  }

  private outageWasKnown(member: RaftMember): boolean {
    const since = this.downSince.get(member);
    if (since === undefined) return false;
    const { disturbedAt } = this.world;
    const disturbed = disturbedAt !== undefined && this.world.now() - disturbedAt < 60_000;
    return !disturbed || this.world.now() - since > UNKNOWABLE_MS;
  }

  /** A majority that runs can commit. */
  private checkProgress(): void {
    const { raft } = this.world;
    const now = this.world.now();
    if (raft.voters.filter((voter) => voter.process).length < raft.majority) this.majoritySince = undefined;
    else this.majoritySince ??= now;
    if (this.majoritySince === undefined) return;
    // Members that refuse each other are what an update repairs.
    if (raft.members.some((member) => this.isRefused(member) || this.isHindered(member))) this.majoritySince = now;
    // A DNS cache alone is no excuse: the engine must wait for it.
    const { network, disturbedAt } = this.world;
    if (network.isCut || (network.isStale && now - disturbedAt <= network.dnsCacheMs)) this.majoritySince = now;
    // If every member needs a new pod, no order of restarts leaves an address that another member could dial.
    if (network.isStale && now - this.revivedAllAt <= network.dnsCacheMs) this.majoritySince = now;
    const stalled = now - Math.max(this.majoritySince, raft.lastCommitAt);
    if (stalled > LONGEST_STALL_MS) this.fail("a majority of the members runs, but nothing can be written");
  }

  private checkAcknowledged(): void {
    const { leader, committed, voters, majority } = this.world.raft;
    // The first member of a cluster that begins with a snapshot has not started yet.
    if (voters.length === 0) return;
    // Whose volume is lost is no voter: it does not start until it was taken out and added anew.
    const lost = voters.filter((voter) => voter.lost).length;
    const without = voters.filter((voter) => !voter.lost && voter.stored < committed).length;
    // In a story about data, an accident may take every volume that has a write.
    const isNowhere = without + lost === voters.length && !this.world.data.matters;
    // Only a majority that lacks a write can elect a leader without it. After a removal, half of the voters may lack one.
    if (without >= majority || isNowhere) this.fail("an acknowledged write is lost");
    if (leader?.process && leader.stored < committed) this.fail(`${leader.name} leads without an acknowledged write`);
  }

  /** Whatever comes into a Secret that members mount, every member that runs trusts already. */
  private checkLeaves(): void {
    const { raft, pods, certManager, configMaps } = this.world;
    const bundle = bundleOf(configMaps.get(trustBundleName(this.world.spec)));
    if (this.ranOut) return;
    const now = `${raft.topology} ${certManager.written}`;
    if (this.leavesSeen === now && this.bundleSeen === bundle) return;
    this.leavesSeen = now;
    this.bundleSeen = bundle;
    const mounted = new Set(pods.flatMap((pod) => secretsOf(pod.template)));
    for (const member of raft.members) {
      const { name, process } = member;
      if (!process?.trust) continue;
      for (const secret of mounted) {
        const leaf = certManager.secrets.get(secret)?.certificate;
        if (leaf && !certManager.unattended.has(leaf) && !trusts(process.trust, leaf))
          this.fail(`Secret ${secret} holds a leaf that ${name} does not trust`);
      }
      // Clients read the bundle whenever they like.
      if (process.stage.client === "plain" || this.world.kubelet.servesBygone(member)) continue;
      const leaf = process.serverLeaf();
      if (leaf && certManager.unattended.has(leaf)) continue;
      // Clients that have started keep the bundle that they mounted, even if somebody deletes the ConfigMap.
      if (configMaps.has(trustBundleName(this.world.spec)) && !trusts(bundle, leaf))
        this.fail(`${name} serves a leaf that clients do not trust`);
    }
  }

  /** Members that run can open connections both ways, and no two are more than one stage apart. */
  private checkNeighbours(): void {
    const running = this.world.raft.members.filter((member) => member.process);
    for (const a of running) {
      for (const b of running) {
        if (a === b) continue;
        if (a.name < b.name && !adjacent(a.process!.stage, b.process!.stage))
          this.fail(`${a.name} and ${b.name} are on stages that cannot talk`);
        const isLate = [a, b].some((member) => this.world.kubelet.showsReverted(member));
        const refused = this.podsReplaced || isLate || this.isRefused(a) || this.isRefused(b);
        if (!refused && ![a, b].some((member) => this.isHindered(member)) && !this.world.raft.canDial(a, b))
          this.fail(`${a.name} cannot reach ${b.name}`);
      }
    }
  }

  /** A pod that is made again now, from the template as it is, works next to all that run. */
  private checkTemplate(): void {
    const { workload, raft } = this.world;
    const next = stageOf(workload?.object.spec.template.metadata.annotations) ?? PLAIN;
    for (const member of raft.members) {
      if (member.process && !adjacent(member.process.stage, next))
        this.fail(`the template is on a stage that cannot talk to ${member.name}`);
    }
  }
}

const RANK: Record<PlaneStage, number> = { plain: 0, bridge: 1, tls: 2 };

/** The design's table, written down a second time on purpose. */
function adjacent(a: Stage, b: Stage): boolean {
  return (["peer", "client"] as const).every((plane) => Math.abs(RANK[a[plane]] - RANK[b[plane]]) <= 1);
}
