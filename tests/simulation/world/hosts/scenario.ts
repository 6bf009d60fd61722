import { type EtcdSpec, parseHosts, peerUrl } from "../../../../config";
import * as ssh from "../../../../engine/adapters/hosts/ssh";
import { DeadlineError } from "../../../../engine/cluster";
import type { HandedLeaf, HostsRequest } from "../../../../engine/hosts";
import { carryOutHosts, type EarlierHosts, previewHosts } from "../../../../engine/update";
import { finalStage } from "../../../../manifests";
import { recordedRestartDifference } from "../../../previewed-restarts";
import { checkCode } from "../failures";
import { EngineKilled } from "../faults";
import { Invariants } from "../invariants";
import { authority, issue } from "../leaves";
import { checkNextPreview } from "../next-preview";
import { RoundTrips } from "../round-trips";
import { ANY_NAME } from "../specs";
import type { Ending } from "../tally";
import { BEGINNING } from "../timeline";
import { type HostFault, HostFaults } from "./faults";
import { HostsWorld } from "./world";

/** More attempts than faults in any schedule: the last ones run undisturbed. */
const ATTEMPTS = 15;

/** Advice to run one update with the config from before. */
const PREVIOUS_CONFIG = /Update with etcd:tls as before|^etcd:hosts\[.*Leave it out until/;

/** The state that an update asks for. */
export interface HostGoal {
  /** Name of the CA; absent: no TLS. */
  ca?: string;
  /** Another number: other certificates of that CA. */
  serial?: number;
  /** `tls.pauseCAChange`. */
  pause?: boolean;
  /** Name of a previous `tls.ca`, which still signs a server certificate. */
  formerCa?: string;
  /** Whether peers and clients use the server's certificate. */
  shared?: boolean;
  /** Another number: another service file. */
  snapshotCount?: number;
  quota?: string;
  /** Further keys of the config. */
  more?: Record<string, unknown>;
  /** Token of a defragmentation. */
  defragment?: string;
  /** The positions of the listed machines. Default: all. */
  hosts?: number[];
  backup?: boolean;
  /** Name of a snapshot. */
  restore?: string;
  /** Whether the restore may give the present data up. */
  discard?: boolean;
  /** The value of `rollout.recover`. */
  recover?: string;
}

/** Simulated hosts, and a person who keeps running `pulumi up` until it succeeds. */
export class HostsScenario {
  readonly world: HostsWorld;
  readonly invariants: Invariants;
  faults: HostFaults;
  /** What the updates that did not succeed died of. */
  readonly failures: string[] = [];
  updates = 0;
  ending: Ending = "at once";
  /** See `checkNextPreview`. */
  leavesWork = false;
  /** What Pulumi's state has. */
  private earlier: EarlierHosts | undefined;
  /** The value of `rollout.replace`, which stays in the config. */
  private replace: string | undefined;
  private requests = 0;
  private reached: HostGoal | undefined;

  constructor(
    private readonly replicas: number,
    durations: number[],
  ) {
    // The real adapter would dial the made-up addresses of these hosts.
    if (!("isSimulated" in ssh))
      throw new Error("import tests/simulation/world/hosts/commands before anything that loads the engine");
    const events = {
      evicting: (name: string) => this.invariants.evicting(name),
      deleting: (kind: string, name: string) => this.invariants.deleting(kind, name),
    };
    this.world = new HostsWorld(this.request({}).spec, { durations }, events);
    this.invariants = new Invariants(this.world);
    this.faults = new HostFaults(this.world, this.invariants);
  }

  /** From here on things go wrong as the schedule says. */
  disturb(faults: HostFault[], losesDisks = false): void {
    this.faults = new HostFaults(this.world, this.invariants, faults);
    this.faults.losesDisks = losesDisks;
  }

  /** Updates until one succeeds. `back`: what is asked for instead after the first one that was killed. */
  async until(goal: HostGoal, back?: HostGoal): Promise<HostGoal> {
    let asked = goal;
    this.updates = 0;
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      this.updates += 1;
      const { edits } = this.faults;
      try {
        await this.once(this.request(asked));
        if (edits !== this.faults.edits) continue;
        this.invariants.ranOut = false;
        this.checkReached(this.request(asked).spec);
        const killed = this.failures.includes("killed");
        if (this.updates > 1) this.ending = killed ? "resumed after a kill" : "run again";
        if (asked !== goal) this.ending = "reverted after a kill";
        this.reached = asked;
        return asked;
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        checkCode(error, this.invariants);
        this.failures.push(error instanceof EngineKilled ? "killed" : `${error.name}: ${error.message}`);
        if (this.faults.killsAlone && !(error instanceof EngineKilled))
          this.invariants.fail(`an update failed although nothing went wrong: ${error.message}`);
        this.followAdvice(error.message);
        if (this.reached && PREVIOUS_CONFIG.test(error.message))
          await this.once(this.request(this.reached)).catch(({ message }) => this.failures.push(message));
        if (back && error instanceof EngineKilled) asked = back;
        // Somebody reads the error and runs the update again, in half a minute.
        this.world.timeline.advance(error instanceof DeadlineError ? 60_000 : 30_000);
      }
    }
    this.invariants.fail(`the asked state was not reached: ${this.failures.at(-1)}`);
    return asked;
  }

  /** A value that was declined stays for one update, which mends what stood against it. */
  private followAdvice(message: string): void {
    const { raft, machines } = this.world;
    for (const machine of machines) if (message.includes(`[${machine.name}]: still has the files`)) machine.reimage();
    const learner = raft.members.find(
      ({ id, process }) => process && message.includes(`etcdctl member promote ${id})`),
    );
    if (learner?.isLearner && learner.stored >= raft.committed) raft.promote(learner.id);
    const lost = raft.members.find(({ id, lost }) => lost && message.includes(`\`etcdctl member remove ${id}\``));
    if (lost && raft.hasQuorum()) raft.remove(lost.id);
    if (message.startsWith("etcd:rollout.replace") && message.includes("Leave it out until")) this.replace = undefined;
    else if (/rollout\.replace/.test(message) && (learner || !message.includes("is skipped"))) this.nameLostMember();
  }

  /** As the messages say. */
  nameLostMember(): void {
    const { raft, pods } = this.world;
    const lost = raft.members.find((member) => member.lost) ?? pods.find((pod) => !this.world.member(pod));
    this.requests += 1;
    if (lost) this.replace = `${lost.name}/${this.requests}`;
  }

  /** Updates that nobody helps. Returns how each has ended. */
  async attempts(goal: HostGoal, count: number): Promise<string[]> {
    const endings: string[] = [];
    for (this.updates = 1; this.updates <= count; this.updates++) {
      const ending = await this.once(this.request(goal)).then(
        () => "succeeded",
        (error) => (error instanceof EngineKilled ? "killed" : error.message),
      );
      endings.push(ending);
      if (ending !== "succeeded") this.failures.push(ending);
      this.world.timeline.advance(60_000);
    }
    return endings;
  }

  /** Once everything has come to rest, the same program has nothing to do. */
  async checkQuiet(goal: HostGoal): Promise<void> {
    this.faults.end();
    this.world.timeline.advance(60_000);
    const { plan } = await this.preview(goal);
    if (plan.length > 0) this.invariants.fail(`after success there is still a plan: ${plan.join("; ")}`);
  }

  /** The round trips of an update, without those of its preview. */
  async roundTrips(goal: HostGoal): Promise<string[]> {
    const request = this.request(goal);
    const trips = new RoundTrips();
    this.world.data.update = { spec: request.spec, startedAt: this.world.now() };
    this.faults.trips = trips;
    await this.faults.run(request.spec, this.earlier?.spec, (ports) => carryOutHosts(ports, request, this.earlier));
    return trips.all;
  }

  preview(goal: HostGoal, isEarly = false): ReturnType<typeof previewHosts> {
    const request = this.request(goal);
    return this.faults.run(request.spec, undefined, (ports) => previewHosts(ports, request, this.earlier, isEarly));
  }

  /** Throws with everything that went on, if a promise was broken. */
  verify(): void {
    const { broken } = this.invariants;
    if (broken.length === 0) return;
    const happened = this.faults.happened.map((fault) => JSON.stringify(fault));
    const story = [...broken, "what happened:", ...happened, "attempts ended with:", ...this.failures];
    throw new Error(story.join("\n  "));
  }

  /** Preview and update, like `pulumi up`. */
  private async once(request: HostsRequest): Promise<void> {
    const holder = `update ${this.updates} of ${this.world.now()}`;
    this.world.data.update = { spec: request.spec, startedAt: this.world.now() };
    await this.faults.run(request.spec, this.earlier?.spec, async (ports) => {
      const { plan } = await previewHosts(ports, request, this.earlier);
      const { steps } = await carryOutHosts(ports, { ...request, holder }, this.earlier);
      const difference = this.faults.happened.length === 0 && recordedRestartDifference(plan, steps);
      if (difference) this.invariants.fail(difference);
    });
    this.earlier = { spec: request.spec, ...(request.ca !== undefined && { ca: request.ca }) };
    await checkNextPreview(this, request.spec, async () => {
      const { plan, drift } = await this.faults.inspect(request.spec, (ports) =>
        previewHosts(ports, request, this.earlier),
      );
      return [...plan, ...drift];
    });
  }

  private request(goal: HostGoal): HostsRequest {
    const { ca, serial = 1, snapshotCount, defragment, hosts: listed, backup, restore, discard, recover } = goal;
    const all = Array.from({ length: this.replicas }, (_, i) => ({ name: `db-${i}`, address: `10.0.0.${10 + i}` }));
    const hosts = listed?.map((i) => all[i]) ?? all;
    const config = {
      name: "db",
      hosts,
      rollout: {
        stepTimeout: "2m",
        recover,
        replace: hosts.some(({ name }) => this.replace?.startsWith(name)) ? this.replace : undefined,
      },
      ...(ca && { tls: { pauseCAChange: goal.pause, ...ANY_NAME } }),
      ...(backup && {
        backup: {
          schedule: "@daily",
          directory: "/backups",
          before: true,
          restore: restore && { snapshot: restore, discard },
        },
      }),
      ...(goal.quota && { settings: { quota: goal.quota } }),
      ...(defragment && { maintenance: { defragment } }),
      ...(snapshotCount && { extraArgs: { "snapshot-count": snapshotCount } }),
      ...goal.more,
    };
    const { spec } = parseHosts(config, goal.shared ? ["server"] : ["server", "peer", "client"]);
    const leaves = spec.tls && Object.fromEntries(spec.tls.certificates.map((each) => leafOf(ca!, each, serial)));
    return {
      spec,
      owner: "organization/etcd/test",
      leaves: leaves ?? {},
      ...(goal.formerCa && { formerLeaves: [leafOf(goal.formerCa, spec.tls!.certificates[0]!, serial)[1]] }),
      ...(ca && { ca: authority(ca, 0, BEGINNING).certificate }),
    };
  }

  /** The state that was asked for, seen from outside. */
  private checkReached(spec: EtcdSpec): void {
    const stage = JSON.stringify(finalStage(spec));
    for (const { name, process, peerUrls, ordinal } of this.world.raft.members) {
      const url = peerUrl(this.world.spec, ordinal, spec.tls ? "https" : "http");
      if (peerUrls.join() !== url) this.invariants.fail(`after success ${name} is registered under ${peerUrls}`);
      if (process && JSON.stringify(process.stage) !== stage)
        this.invariants.fail(`after success ${name} runs another stage`);
    }
    const names = spec.hosts!.members.map(({ name }) => name);
    const voters = this.world.raft.members.map(({ name, isLearner, begun }) =>
      isLearner || !begun ? `${name}?` : name,
    );
    if (voters.join() !== names.join()) this.invariants.fail(`after success the members are ${voters}`);
    const contents = new Set(
      this.world.machines.filter(({ name }) => names.includes(name)).map(({ content }) => content),
    );
    if (contents.size > 1 || [...contents][0]?.endsWith("false]"))
      this.invariants.fail("after success the hosts have different files, or another service file than the last one");
    const left = [...this.world.certManager.secrets.keys()];
    if (!spec.tls && left.length > 0) this.invariants.fail(`after success certificates are left: ${left.join(", ")}`);
  }
}

type Asked = NonNullable<EtcdSpec["tls"]>["certificates"][number];

function leafOf(ca: string, { alias, dnsNames, ipAddresses }: Asked, serial: number): [string, HandedLeaf] {
  const wish = { commonName: alias, dnsNames, ipAddresses };
  return [alias, issue(authority(ca, 0, BEGINNING), wish, serial, BEGINNING)];
}
