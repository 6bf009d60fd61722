import { giveSecret, isGiven } from "./given";
import type { Invariants } from "./invariants";
import { crashSidecars } from "./mistakes";
import type { Pod } from "./pods";
import type { RaftMember } from "./raft";
import type { World } from "./world";

export type FaultKind =
  | "kill-before" // the engine dies; the call never left
  | "kill-after" // the engine dies; the call was carried out
  | "lost-answer" // the call was carried out, the answer was not heard
  | "conflict" // 409 from the API server
  | "unreachable" // for some seconds no call reaches anybody
  | "api-server-away" // the same for up to a minute
  | "cert-manager-away"
  | "issuer-fails" // cert-manager says that it could not issue, and waits for an hour
  | "issuer-pending" // an issuer is not Ready for a while
  | "kubelet-lags" // it sees Secrets and ConfigMaps as they were
  | "container-crash"
  | "sidecars-crash" // those of the pods that have the newest template, for up to three minutes
  | "pod-deleted" // by a drain, or a person
  | "pods-replaced" // every node is drained, at once or in turn
  | "volume-lost" // with its node; never a majority of them
  | "dns-cache" // from then on, DNS keeps the address of a deleted pod for 5 or 30 s
  | "link-cut" // between two members, for up to two minutes
  | "first-start-fails" // the peers of the next new member refuse it at first
  | "leader-change"
  | "leader-at-eviction" // leadership comes to the member that is just being evicted
  | "late-readiness"
  | "evictions-blocked" // the PodDisruptionBudget is used up by others
  | "no-room" // for up to two minutes: a quota or a policy refuses pods, the node takes none, or a second budget selects them
  | "secret-renewed" // somebody writes one of the given Secrets, or all, anew: of the same CA, or of another
  | "ca-renewed" // the CA behind an issuer, with another key or the same one
  | "leaves-renewed" // by cert-manager itself: one, or all; connections that are open stay, or break
  | "rollout-restart" // kubectl rollout restart: an annotation in the template
  | "template-edit" // kubectl edit: another image
  | "template-rolled" // the same, and every pod made again from it
  | "object-deleted" // one that the members or updates need
  | "application-crash"
  | "application-evicted"
  | "application-unready" // its new pods, for up to five minutes
  | "clock-set" // the operator's clock is set forward or back
  | "time-passes"; // the engine dies, and the next update is run so many months later

/** By how much the operator's clock may be wrong: minutes, an hour, a day, and more than certificates live. */
const CLOCK_OFF_MS = [3, 10, 60, 24 * 60, 200 * 24 * 60].map((minutes) => minutes * 60_000);

/** What faults do to the world. Those that hit a call of the engine are in `Faults`. */
export class Disturbances {
  constructor(
    private readonly world: World,
    private readonly invariants: Invariants,
  ) {}

  /** `args`: those of the call at which it happens. */
  cause(kind: FaultKind, choice: number, args: unknown[]): void {
    const { world } = this;
    const pod = world.pods[choice % Math.max(1, world.pods.length)];
    switch (kind) {
      case "cert-manager-away":
        world.certManager.awayUntil = world.now() + 2000 * choice;
        break;
      case "issuer-fails":
        world.certManager.failures = 1 + (choice % 3);
        break;
      case "issuer-pending":
        this.issuerPending(choice % 2 === 0 ? "ca-a" : "ca-b", 2000 * choice);
        break;
      case "kubelet-lags":
        world.kubelet.lag(1500 * choice);
        break;
      case "container-crash":
        if (pod) world.crashContainer(pod);
        break;
      case "sidecars-crash":
        crashSidecars(world, 3000 * choice);
        break;
      case "pod-deleted":
        if (pod) this.replace(pod);
        break;
      case "pods-replaced":
        this.replaceAll(choice % 2 === 0 ? 0 : 500 * choice);
        break;
      case "volume-lost":
        this.invariants.podsReplaced = true;
        if (pod) world.loseVolume(pod);
        break;
      case "dns-cache":
        world.network.dnsCacheMs = choice % 3 === 1 ? 5000 : 30_000;
        break;
      case "link-cut":
        world.network.cutAny(world.raft.members, choice);
        break;
      case "first-start-fails":
        world.network.refusedJoins = 1 + (choice % 30);
        break;
      case "leader-change":
        this.lead(world.raft.members[choice % Math.max(1, world.raft.members.length)]);
        break;
      case "leader-at-eviction":
        this.lead(world.raft.members.find(({ name }) => name === args[1]));
        break;
      case "late-readiness":
        world.extraReadinessMs = 1000 * (choice % 40);
        break;
      case "evictions-blocked":
        world.evictionsBlockedUntil = world.now() + 1000 * (choice % 40);
        break;
      case "no-room":
        world.room.close((["quota", "policy", "cordon", "taint", "budget"] as const)[choice % 5], 2000 * choice);
        break;
      case "secret-renewed":
        this.renewSecrets(choice);
        break;
      case "ca-renewed":
        world.certManager.renewCa([...world.certManager.issuers.values()][choice % world.certManager.issuers.size]!);
        break;
      case "leaves-renewed":
        this.renewLeaves(choice);
        break;
      case "rollout-restart":
        world.people.annotateTemplate({ "kubectl.kubernetes.io/restartedAt": String(world.now()) });
        break;
      case "template-edit":
        world.people.editImage("example.org/etcd", `edited-${choice}`);
        break;
      case "template-rolled":
        world.people.editImage("example.org/etcd", `edited-${choice}`);
        world.people.rolledByHand += 1;
        this.replaceAll(500 * choice);
        break;
      case "object-deleted":
        world.people.deleteObject(choice);
        break;
      case "application-crash":
        world.clients.hit("crash", choice);
        break;
      case "application-evicted":
        world.clients.hit("evict", choice);
        break;
      case "application-unready":
        world.clients.breakOne(choice, 5000 * choice);
        break;
      case "clock-set":
        world.clockOffset = (choice % 2 === 0 ? 1 : -1) * CLOCK_OFF_MS[choice % CLOCK_OFF_MS.length]!;
        break;
    }
  }

  /** An issuer is not Ready for a while. */
  private issuerPending(name: string, ms: number): void {
    const { certManager, timeline } = this.world;
    const issuer = certManager.issuers.get(`Issuer/${name}`);
    if (!issuer) return;
    issuer.ready = false;
    timeline.after(ms, () => {
      issuer.ready = true;
    });
  }

  private replace(pod: Pod): void {
    if (pod.phase === "terminating") return;
    this.invariants.podsReplaced = true;
    this.world.deletePod(pod);
  }

  /** Whatever pods there are then: some may have been replaced once already. */
  private replaceAll(pauseMs: number): void {
    const { world } = this;
    world.pods.forEach(({ ordinal }, index) => {
      world.timeline.after(1 + index * pauseMs, () => {
        const pod = world.pods.find((candidate) => candidate.ordinal === ordinal);
        world.disturbedAt = world.now();
        if (pod) this.replace(pod);
      });
    });
  }

  private renewLeaves(choice: number): void {
    const { certManager, raft } = this.world;
    const names = [...certManager.certificates.keys()];
    if (choice % 3 > 0) raft.keepConnections();
    for (const [index, name] of names.entries())
      if (choice % 2 === 0 || index === choice % names.length) certManager.renew(name);
  }

  private renewSecrets(choice: number): void {
    const { certManager } = this.world;
    const given = [...certManager.secrets.keys()].filter(isGiven);
    const next = choice % 2 === 0 ? { ca: "given", serial: 3 + choice } : { ca: "given-elsewhere" };
    for (const [index, name] of given.entries())
      if (choice % 4 === 0 || index === choice % given.length) giveSecret(this.world, name, next);
  }

  /** Raft lets a voter take over that has everything, and that a majority hears. */
  private lead(member: RaftMember | undefined): void {
    const { raft } = this.world;
    if (member && !member.isLearner && raft.leads(member) && member.stored >= raft.committed) raft.moveLeader(member);
  }
}
