import type { KubeObject } from "../../manifests";
import {
  type EtcdPort,
  Failure,
  type KubePort,
  type Ports,
  type ReportPort,
  type StepReport,
} from "../../rollout/ports";
import { SimulatedEtcd } from "./etcd-port";
import { giveSecret, isGiven } from "./given";
import type { Invariants } from "./invariants";
import { SimulatedKube } from "./kube-port";
import { Course, deedOf, type Moment } from "./moments";
import type { Pod } from "./pods";
import type { RaftMember } from "./raft";
import { answering } from "./trial";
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
  | "pod-deleted" // by a drain, or a person
  | "pods-replaced" // every node is drained, at once or in turn
  | "volume-lost" // with its node; never a majority of them
  | "leader-change"
  | "leader-at-eviction" // leadership comes to the member that is just being evicted
  | "late-readiness"
  | "evictions-blocked" // the PodDisruptionBudget is used up by others
  | "secret-renewed" // somebody writes one of the given Secrets, or all, anew: of the same CA, or of another
  | "ca-renewed" // the CA behind an issuer, with another key or the same one
  | "leaves-renewed" // by cert-manager itself: one, or all; connections that are open stay, or break
  | "rollout-restart" // kubectl rollout restart: an annotation in the template
  | "template-edit" // kubectl edit: another image
  | "template-rolled" // the same, and every pod made again from it
  | "object-deleted" // one that the members or updates need
  | "clock-set" // the operator's clock is set forward or back
  | "time-passes"; // the engine dies, and the next update is run so many months later

interface FaultOf {
  kind: FaultKind;
  /** Which member, how many calls, how long: what it means depends on the kind. Default: 0. */
  choice?: number;
}

/** As chance draws it: after how many calls that change something it comes, and how many others after that. */
export interface DrawnFault extends FaultOf {
  change: number;
  call: number;
}

/** As a schedule is kept. */
export type KeptFault = FaultOf & Moment;

export type Fault = DrawnFault | KeptFault;

/** How many months pass. */
export const monthsOf = ({ choice = 0 }: Fault): number => 1 + (choice % 15);

/** Calls that change something: crashes around these are the interesting ones. */
const CHANGES = new Set([
  "apply",
  "create",
  "delete",
  "evict",
  "annotatePod",
  "replaceStatus",
  "updatePeerUrls",
  "moveLeader",
  "setDowngrade",
  "addLearner",
  "promote",
  "removeMember",
  "compact",
  "defragment",
  "disarm",
  "changeAccounts",
]);
const CALL_MS = 5;

/** By how much the operator's clock may be wrong: minutes, an hour, a day, and more than certificates live. */
const CLOCK_OFF_MS = [3, 10, 60, 24 * 60, 200 * 24 * 60].map((minutes) => minutes * 60_000);

/** Faults that need a certain call to make sense. */
const ONLY_AT: Partial<Record<FaultKind, string[]>> = {
  conflict: ["apply", "replaceStatus"],
  "leader-at-eviction": ["evict"],
};

/** Faults of the Lease have tests of their own. */
function isForLease(name: string, [object, kind]: unknown[]): boolean {
  return name === "create" || name === "replace" ? (object as KubeObject).kind === "Lease" : kind === "Lease";
}

function isDrawn(fault: Fault): fault is DrawnFault {
  return "change" in fault;
}

/** The engine was killed: nothing of it runs any more. */
export class EngineKilled extends Error {}

/** Stands between the engine and the world: lets time pass, and lets things go wrong. */
export class Faults {
  /** What went wrong, and when, as a schedule is kept with it. */
  readonly happened: KeptFault[] = [];
  /** How often each kind has happened, and how many calls the engine has made. */
  readonly counts: Partial<Record<FaultKind, number>> = {};
  calls = 0;
  /** Called before each of them. */
  onCall: (() => void) | undefined;
  private changes = 0;
  private callsSince = 0;
  private unreachableUntil = 0;
  private readonly pending: Fault[];
  private ended = false;
  private readonly course: Course;
  private updates = 0;

  constructor(
    private readonly world: World,
    private readonly invariants: Invariants,
    faults: Fault[] = [],
  ) {
    this.course = new Course(() => world.now());
    this.pending = [...faults].sort((a, b) => (isDrawn(a) && isDrawn(b) ? a.change - b.change || a.call - b.call : 0));
  }

  /** Whether nothing has gone wrong, and nothing will, but that updates are killed. */
  get killsAlone(): boolean {
    const kinds = [...Object.keys(this.counts), ...this.pending.map(({ kind }) => kind)];
    return kinds.every((kind) => kind.startsWith("kill"));
  }

  /** Faults of a kept schedule whose moment never came: it does not show any more what it was kept for. */
  get missed(): KeptFault[] {
    return this.pending.filter((fault) => !isDrawn(fault));
  }

  /** These faults take the place of those that are left, and count from now. */
  restart(faults: Fault[]): void {
    this.pending.splice(0, Infinity, ...faults);
    [this.changes, this.callsSince, this.ended] = [0, 0, false];
  }

  /** Nothing goes wrong any more. */
  end(): void {
    this.ended = true;
    this.unreachableUntil = 0;
    this.world.clockOffset = 0;
    this.world.certManager.awayUntil = 0;
    for (const issuer of this.world.certManager.issuers.values()) issuer.ready = true;
  }

  /** Runs an engine on ports of its own until it ends or is killed. */
  async run<T>(engine: (ports: Ports, steps: StepReport[]) => Promise<T>): Promise<T> {
    const steps: StepReport[] = [];
    this.course.note(`update ${++this.updates}`);
    let kill: (error: Error) => void = () => {};
    const killed = new Promise<never>((_, reject) => {
      kill = reject;
    });
    const life = { over: false };
    const die = (): Promise<never> => {
      life.over = true;
      kill(new EngineKilled());
      return new Promise(() => {});
    };
    return Promise.race([engine(this.ports(life, die, steps), steps), killed]);
  }

  private ports(life: { over: boolean }, die: () => Promise<never>, steps: StepReport[]): Ports {
    const kube: KubePort = new SimulatedKube(this.world, this.invariants);
    const etcd: EtcdPort = new SimulatedEtcd(
      this.world,
      (from, to) => this.invariants.moved(from, to),
      (name) => this.invariants.defragmenting(name),
    );
    const report: ReportPort = {
      step: (step) => {
        steps.push(step);
        this.course.note(step.step);
      },
    };
    const through = <T extends object>(port: T): T => {
      const method = (name: string) => {
        const own = (...args: unknown[]) =>
          (answering(this.world, port, args) as Record<string, (...given: unknown[]) => Promise<unknown>>)[name]!(
            ...args,
          );
        return (...args: unknown[]) =>
          life.over ? new Promise(() => {}) : this.call(name, die, args, () => own(...args));
      };
      const names = Object.getOwnPropertyNames(Object.getPrototypeOf(port)).filter((name) => name !== "constructor");
      return Object.fromEntries(names.map((name) => [name, method(name)])) as T;
    };
    const sleep = async (ms: number) => {
      if (life.over) return die();
      this.world.timeline.advance(ms);
    };
    return {
      kube: through(kube),
      etcd: through(etcd),
      clock: {
        now: () => this.world.now(),
        machine: () => this.world.wallClock(),
        monotonic: () => this.world.now(),
        sleep,
      },
      report,
      events: {
        write: async (_, event) => {
          if (this.world.workload && !life.over) this.world.events.push(event);
        },
      },
    };
  }

  private async call(
    name: string,
    die: () => Promise<never>,
    args: unknown[],
    perform: () => Promise<unknown>,
  ): Promise<unknown> {
    if (name === "versions" && !this.world.versionsMatter) return perform();
    if (name === "storage" && !this.world.databases.matter) return perform();
    if (isForLease(name, args)) return perform();
    this.calls += 1;
    this.onCall?.();
    this.world.timeline.advance(CALL_MS);
    const deed = CHANGES.has(name) ? deedOf(name, args) : undefined;
    const fault = this.due(name, deed);
    const kind = fault?.kind;
    if (fault) {
      this.happened.push({ kind: fault.kind, ...this.course.name(deed), choice: fault.choice ?? 0 });
      this.disturb(fault, args);
    }
    if (deed !== undefined) this.course.note(deed);
    if (fault) this.course.mark();
    if (kind === "kill-before") return die();
    if (this.world.now() < this.unreachableUntil) {
      throw new Failure("unreached", `${name}: connect ECONNREFUSED`);
    }
    if (kind === "conflict") throw new Failure("conflict", `${name}: Conflict (409): the object has been modified`);
    if (deed !== undefined) this.invariants.copies.changing();
    const answer = await perform();
    this.invariants.check();
    if (deed !== undefined) this.changes += 1;
    this.callsSince = deed === undefined ? this.callsSince + 1 : 0;
    if (kind === "kill-after") return die();
    if (kind === "time-passes") {
      const dead = die();
      this.world.passTime(30 * monthsOf(fault!));
      return dead;
    }
    if (kind === "lost-answer") throw new Failure("unreached", `${name}: socket hang up`);
    return answer;
  }

  private due(name: string, deed: string | undefined): Fault | undefined {
    const [next] = this.pending;
    if (!next || this.ended) return undefined;
    if (!(isDrawn(next) ? this.hasCounted(next) : this.course.has(next, deed))) return undefined;
    if (ONLY_AT[next.kind]?.includes(name) === false) return undefined;
    return this.pending.shift();
  }

  private hasCounted({ change, call }: DrawnFault): boolean {
    return change < this.changes || (change === this.changes && call <= this.callsSince);
  }

  private disturb({ kind, choice = 0 }: Fault, args: unknown[]): void {
    const { world } = this;
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
    world.disturbedAt = world.now();
    const pod = world.pods[choice % Math.max(1, world.pods.length)];
    switch (kind) {
      case "unreachable":
        this.unreachableUntil = world.now() + 200 * choice;
        break;
      case "api-server-away":
        this.unreachableUntil = world.now() + 1000 * choice;
        break;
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
