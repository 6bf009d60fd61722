import { hostChanges } from "../../../../config";
import type { EtcdSpec, HostsAccess } from "../../../../config/types";
import { HostsAdapter } from "../../../../engine/adapters/hosts/hosts";
import { type EtcdPort, Failure, type HostsPorts } from "../../../../engine/ports";
import { SimulatedEtcd } from "../etcd-port";
import { EngineKilled } from "../faults";
import type { Invariants } from "../invariants";
import type { RaftMember } from "../raft";
import type { RoundTrips } from "../round-trips";
import { ownTime } from "../timeline";
import { CHANGING, type Command, type Machine } from "./machine";
import type { HostsWorld } from "./world";

export type HostFaultKind =
  | "kill-before" // the engine dies; the command never left
  | "kill-after" // the engine dies; the host has carried the command out
  | "lost-answer" // the host has carried the command out; the SSH connection breaks before the answer
  | "host-away" // no connection to a host for a while, although its member runs
  | "hosts-away" // the same for all hosts
  | "service-crash"
  | "host-reboots"
  | "power-cut" // of all hosts
  | "disk-full" // a host can write no file for a while
  | "disk-lost" // or the whole machine is reimaged; not if that would lose acknowledged writes
  | "unit-edited" // somebody edits the service file of a host, and restarts the service
  | "folder-deleted" // somebody deletes a certificate or the trust bundle on a host
  | "link-cut"
  | "first-start-fails"
  | "leader-change"
  | "late-readiness";

/** It comes after so many calls that change something, and so many other calls after that. */
export interface HostFault {
  kind: HostFaultKind;
  change: number;
  call: number;
  /** Which host, and how long. */
  choice: number;
}

const CALL_MS = 20;

const CHANGES_OF_ETCD = [
  "updatePeerUrls",
  "moveLeader",
  "setDowngrade",
  "compact",
  "defragment",
  "disarm",
  "addLearner",
  "promote",
  "removeMember",
];

/** Stands between the engine and the hosts: lets time pass, and lets things go wrong. */
export class HostFaults {
  readonly happened: HostFault[] = [];
  readonly counts: Partial<Record<HostFaultKind, number>> = {};
  calls = 0;
  /** Not before the cluster exists, and not while it shrinks. */
  losesDisks = false;
  trips: RoundTrips | undefined;
  private changes = 0;
  private callsSince = 0;
  private readonly pending: HostFault[];

  constructor(
    private readonly world: HostsWorld,
    private readonly invariants: Invariants,
    faults: HostFault[] = [],
  ) {
    this.pending = [...faults].sort((a, b) => a.change - b.change || a.call - b.call);
  }

  /** How often somebody has changed files on a host: an update cannot see that if it has looked there before. */
  get edits(): number {
    return (this.counts["unit-edited"] ?? 0) + (this.counts["folder-deleted"] ?? 0) + (this.counts["disk-lost"] ?? 0);
  }

  /** Whether nothing has gone wrong, but that updates were killed. */
  get killsAlone(): boolean {
    return this.happened.every(({ kind }) => kind.startsWith("kill"));
  }

  /** Nothing goes wrong any more. */
  end(): void {
    this.pending.length = 0;
    for (const machine of this.world.machines) Object.assign(machine, { awayUntil: 0, fullUntil: 0 });
  }

  /** Runs an engine on ports of its own until it ends or is killed. */
  run<T>(spec: EtcdSpec, earlier: EtcdSpec | undefined, engine: (ports: HostsPorts) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const life = { over: false };
      const die = () => {
        life.over = true;
        reject(new EngineKilled());
      };
      engine(this.ports(spec, earlier, life, die)).then(resolve, reject);
    });
  }

  /** Runs an engine that only reads. Nothing goes wrong, and time passes only on the engine's own clock. */
  inspect<T>(spec: EtcdSpec, engine: (ports: HostsPorts) => Promise<T>): Promise<T> {
    const still = new HostFaults(this.world, this.invariants);
    still.call = async (_machine, _name, _die, perform) => perform();
    const ports = still.ports(spec, spec, { over: false }, () => {});
    return engine({ ...ports, clock: ownTime(ports.clock) });
  }

  private ports(spec: EtcdSpec, earlier: EtcdSpec | undefined, life: { over: boolean }, die: () => void): HostsPorts {
    const { world } = this;
    const call = <T>(machine: Machine, name: string, perform: () => T | Promise<T>): Promise<T> =>
      life.over ? new Promise(() => {}) : this.counted(name, () => this.call(machine, name, die, perform));
    const access = this.access(call);
    const former = hostChanges(earlier, spec).removed.map((place) => ({
      ...access.hosts.find(({ name }) => name === place.name)!,
      place,
    }));
    const hosts = new HostsAdapter(spec, { ...access, former });
    const etcd = new SimulatedEtcd(
      world,
      (from, to) => this.invariants.moved(from, to),
      (name) => this.invariants.defragmenting(name),
    );
    return {
      ...hosts.ports,
      etcd: new Proxy<EtcdPort>(etcd, {
        get:
          (port, name: keyof EtcdPort) =>
          (address: { pod: string }, ...args: unknown[]) => {
            const [pod] = address.pod.split("@");
            const machine = world.machines.find((each) => each.name === pod.split("/")[0])!;
            return call(machine, name, () => {
              const answering = pod === machine.name ? port : machine.data.trial;
              if (!answering) throw new Failure("no-answer", `${pod}: no connection`);
              return answering[name]({ ...address, pod }, ...args);
            });
          },
      }),
      clock: {
        now: () => world.now(),
        machine: () => world.wallClock(),
        monotonic: () => world.now(),
        sleep: async (ms) => {
          if (life.over) return new Promise(() => {});
          this.trips?.pause();
          // Calls that are counted take a turn of the event loop, which a loop of pauses would never give them.
          if (this.trips) await new Promise(setImmediate);
          world.timeline.advance(ms);
        },
      },
      report: { step: () => {} },
    };
  }

  private counted<T>(name: string, call: () => Promise<T>): Promise<T> {
    return this.trips ? this.trips.send(name).then(call) : call();
  }

  /** Connections to the hosts, in the place of SSH; see `commands.ts`. */
  private access(call: <T>(machine: Machine, name: string, perform: () => T | Promise<T>) => Promise<T>): HostsAccess {
    const hosts = this.world.machines.map((machine) => ({
      name: machine.name,
      run: (command: Command) => call(machine, String(command[0]), () => machine.run(command)),
      forward: () =>
        call(machine, "forward", () => ({
          status: () => call(machine, "readyz", () => (this.isServing(machine) ? 200 : 503)),
          destroy: () => {},
        })),
      close: async () => {},
    }));
    return { hosts } as unknown as HostsAccess;
  }

  private isServing(machine: Machine): boolean {
    const member = this.world.member(machine);
    return member !== undefined && !member.joins && this.world.available(member);
  }

  private async call<T>(machine: Machine, name: string, die: () => void, perform: () => T | Promise<T>): Promise<T> {
    const { world } = this;
    this.calls += 1;
    world.timeline.advance(CALL_MS);
    const fault = this.due();
    if (fault) this.disturb(fault);
    const kind = fault?.kind;
    if (kind === "kill-before") return this.killed(die);
    if (world.now() < machine.awayUntil) throw new Failure("no-answer", `${machine.name}: SSH: connect ETIMEDOUT`);
    const answer = await perform();
    this.invariants.check();
    const changes = CHANGING.includes(name) || CHANGES_OF_ETCD.includes(name);
    if (changes) this.changes += 1;
    this.callsSince = changes ? 0 : this.callsSince + 1;
    if (kind === "kill-after") return this.killed(die);
    if (kind === "lost-answer")
      throw new Failure("no-answer", `${machine.name}: the SSH connection broke while a command ran`);
    return answer;
  }

  private killed(die: () => void): Promise<never> {
    die();
    return new Promise(() => {});
  }

  private due(): HostFault | undefined {
    const [next] = this.pending;
    const { changes, callsSince } = this;
    if (!next || next.change > changes || (next.change === changes && next.call > callsSince)) return undefined;
    return this.pending.shift();
  }

  /** One loss at a time: etcd admits no new member while another voter is down. */
  private mayLose(member: RaftMember): boolean {
    const { raft } = this.world;
    return this.losesDisks && raft.members.every(({ lost }) => !lost) && (member.joins || raft.canLose(member));
  }

  private disturb(fault: HostFault): void {
    const { world } = this;
    const { kind, choice } = fault;
    this.happened.push(fault);
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
    world.disturbedAt = world.now();
    const machine = world.machines[choice % world.machines.length]!;
    const until = world.now() + 1000 * choice;
    const { pod } = machine;
    const member = world.member(machine);
    if (kind === "host-away") machine.awayUntil = until;
    if (kind === "hosts-away") for (const each of world.machines) each.awayUntil = until;
    if (kind === "disk-full") machine.fullUntil = until;
    if (kind === "service-crash" && pod) world.crash(pod);
    if (kind === "host-reboots") world.reboot(machine, 1000 * choice);
    if (kind === "power-cut") for (const each of world.machines) world.reboot(each, 1000 * choice);
    if (kind === "disk-lost" && member && this.mayLose(member)) world.loseDisk(machine, choice % 2 === 0);
    if (kind === "unit-edited") machine.edit();
    if (kind === "folder-deleted") {
      // Others refuse a member without a certificate.
      this.invariants.ranOut = true;
      machine.deleteFolder(choice >> 2);
    }
    if (kind === "link-cut") world.network.cutAny(world.raft.members, choice);
    if (kind === "first-start-fails") world.network.refusedJoins = 1 + (choice % 30);
    if (kind === "late-readiness") world.extraReadinessMs = 1000 * (choice % 40);
    if (kind === "leader-change" && member && world.raft.leads(member) && member.stored >= world.raft.committed)
      world.raft.moveLeader(member);
  }
}
