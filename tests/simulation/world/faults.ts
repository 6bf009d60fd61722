import { recordedText } from "../../../engine/plan";
import { type EtcdPort, Failure, type KubePort, type Ports, type ReportPort } from "../../../engine/ports";
import type { KubeObject } from "../../../manifests";
import { Disturbances, type FaultKind } from "./disturbances";
import { SimulatedEtcd } from "./etcd-port";
import { damagedMembers } from "./hashes";
import type { Invariants } from "./invariants";
import { SimulatedKube } from "./kube-port";
import { Course, deedOf, type Moment } from "./moments";
import { ownTime } from "./timeline";
import { answering } from "./trial";
import type { World } from "./world";

export type { FaultKind };

/** These excuse no failed update, and no broken promise. */
const ORDINARY = ["dns-cache", "first-start-fails"];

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
  "patchMetadata",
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
    return kinds.every((kind) => kind.startsWith("kill") || ORDINARY.includes(kind));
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
    this.world.room.open();
    this.world.certManager.awayUntil = 0;
    for (const issuer of this.world.certManager.issuers.values()) issuer.ready = true;
  }

  /** Runs an engine on ports of its own until it ends or is killed. */
  async run<T>(engine: (ports: Ports, steps: Noted[]) => Promise<T>): Promise<T> {
    const steps: Noted[] = [];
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

  /** Runs an engine that only reads. Nothing goes wrong, and time passes only on the engine's own clock. */
  inspect<T>(engine: (ports: Ports) => Promise<T>): Promise<T> {
    const still = new Faults(this.world, this.invariants);
    still.call = (_name, _die, _args, perform) => perform();
    const ports = still.ports({ over: false }, () => new Promise(() => {}), []);
    return engine({ ...ports, clock: ownTime(ports.clock) });
  }

  private ports(life: { over: boolean }, die: () => Promise<never>, steps: Noted[]): Ports {
    const kube: KubePort = new SimulatedKube(this.world, this.invariants);
    const etcd: EtcdPort = new SimulatedEtcd(
      this.world,
      (from, to) => this.invariants.moved(from, to),
      (name) => this.invariants.defragmenting(name),
    );
    const note = (step: string): void => {
      steps.push({ step });
      this.course.note(step);
    };
    const report: ReportPort & { note: typeof note } = {
      note,
      step: ({ step }) => note(recordedText(step)),
      begin: () => {},
      progress: () => {},
      inform: () => {},
      warn: () => {},
      warnWithCode: () => {},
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
        paused: () => 0,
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
    if (name === "hash" && damagedMembers(this.world).length === 0) return perform();
    // The adapter knows the release from its first call on.
    if (name === "release" || isForLease(name, args)) return perform();
    this.calls += 1;
    this.onCall?.();
    this.world.timeline.advance(CALL_MS);
    const deed = CHANGES.has(name) && !args[1]?.dryRun ? deedOf(name, args) : undefined;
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
    if (!ORDINARY.includes(kind)) world.disturbedAt = world.now();
    if (kind === "unreachable") this.unreachableUntil = world.now() + 200 * choice;
    else if (kind === "api-server-away") this.unreachableUntil = world.now() + 1000 * choice;
    else new Disturbances(world, this.invariants).cause(kind, choice, args);
  }
}

/** A finished step in the words of the outputs, or another moment after which a fault can come. */
interface Noted {
  step: string;
}
