import { clientServiceName, type EtcdSpec, recoveryClaimNames, restoreJobName } from "../../../../config";
import { EngineKilled, type Fault } from "../faults";
import { type PreviewResult, preview } from "../program";
import { Scenario } from "../scenario";
import { plainSpec, tlsSpec } from "../specs";
import type { World, WorldOptions } from "../world";
import { RequestJudge, type Run } from "./request-judge";

/** A stack's config, with short names for the keys that matter to its data. */
export interface Config {
  replicas: number;
  tls?: boolean;
  restore?: string;
  discard?: boolean;
  from?: object;
  recover?: string;
  replace?: string;
  defragment?: string;
  migrate?: { statefulSet: string; removeOld?: boolean };
  version?: string;
  settings?: { quota?: string; autoCompaction?: { retention: string } };
  storage?: { size: string };
  auth?: object;
}

export const NO_REQUEST = { restore: undefined, discard: undefined, recover: undefined, replace: undefined };

/** Throws if the config is invalid. */
export function specOf({
  replicas,
  tls,
  restore,
  discard,
  from,
  recover,
  replace,
  defragment,
  ...rest
}: Config): EtcdSpec {
  const config = {
    backup: {
      schedule: "0 * * * *",
      retention: { count: 2 },
      restore: restore && { snapshot: restore, discard, from },
    },
    rollout: { stepTimeout: "60s", recover, replace },
    maintenance: defragment && { defragment },
    ...rest,
  };
  return (tls ? tlsSpec : plainSpec)(replicas, JSON.parse(JSON.stringify(config)));
}

/** Long enough for pods to notice what has happened, and for a member to end its defragmentation. */
const PAUSE_MS = 30_000;

/** A stack with backups and a config under version control, and what can happen to its data. */
export class Stack {
  readonly scenario: Scenario;
  readonly world: World;
  /** Every config so far. */
  readonly commits: Config[];
  /** What has happened, for the message of a failure. */
  readonly story: string[] = [];
  private readonly judge: RequestJudge;

  /** A cluster that runs, and has two snapshots. */
  static async running(config: Partial<Config> = {}, options: WorldOptions = {}): Promise<Stack> {
    const stack = new Stack({ replicas: 3, ...config }, options);
    stack.wait();
    await stack.succeed();
    stack.snapshot();
    stack.snapshot();
    return stack;
  }

  constructor(config: Config, options: WorldOptions = {}) {
    this.commits = [config];
    this.scenario = new Scenario(specOf(config), options);
    this.world = this.scenario.world;
    this.world.data.matters = true;
    this.judge = new RequestJudge(this.world, (what) => this.fail(what));
  }

  get config(): Config {
    return this.commits.at(-1)!;
  }

  fail(what: string): void {
    this.scenario.invariants.fail(what);
  }

  wait(): void {
    this.world.timeline.advance(PAUSE_MS);
  }

  /** Commits these changes, if there are any, and runs `pulumi up` once. */
  async up(changes?: Partial<Config>, faults: Fault[] = []): Promise<Run> {
    if (changes) this.commits.push({ ...this.config, ...changes });
    const spec = specOf(this.config);
    const { scenario } = this;
    scenario.faults.restart(faults);
    scenario.updates += 1;
    const run = await this.judge.watch(spec, () => this.run(spec));
    const killedAt = run.error === "killed" ? [JSON.stringify(scenario.faults.happened.at(-1))] : [];
    const said = [run.error ?? `${run.recorded.length} steps`, ...killedAt, ...run.warnings];
    this.story.push(`up ${JSON.stringify(this.config)}`, ...said.map((line) => `  ${line}`));
    return run;
  }

  private async run(spec: EtcdSpec): Promise<Run> {
    try {
      const { planned, recorded, preview, warnings, notes } = await this.scenario.once(spec);
      if (comparable(planned) !== comparable(recorded))
        this.fail(`the plan is not the record:\n    ${planned.join("; ")}\n    ${recorded.join("; ")}`);
      return { planned, recorded, notes, warnings: [...new Set([...preview.warnings, ...warnings])] };
    } catch (thrown) {
      const { name, message } = thrown as Error;
      if (thrown instanceof TypeError) throw thrown;
      const error = thrown instanceof EngineKilled ? "killed" : `${name}: ${message}`;
      this.scenario.failures.push(error);
      return { error, planned: [], recorded: [], notes: [], warnings: [] };
    }
  }

  preview(changes: Partial<Config>): Promise<PreviewResult> {
    const { faults, state } = this.scenario;
    return faults.run((ports) => preview(ports, specOf({ ...this.config, ...changes }), state));
  }

  /** As `up`, but throws if the update fails. */
  async succeed(changes?: Partial<Config>): Promise<Run> {
    const run = await this.up(changes);
    if (run.error !== undefined) throw new Error(this.story.join("\n"));
    return run;
  }

  /** The CronJob fires so much later, whatever goes on then. */
  schedule(afterMs: number): void {
    this.world.timeline.after(afterMs, () => this.world.snapshots.fire(this.world.spec));
  }

  /** The CronJob fires now. Returns the name of the newest snapshot. */
  snapshot(): string {
    this.schedule(0);
    this.world.timeline.advance(5000);
    return this.world.snapshots.ordinary.at(-1)!;
  }

  /** `lost`: the pod gets an empty volume. `damaged`: etcd cannot read it. `stalled`: it is intact, but etcd does not run. */
  harm(how: "lost" | "damaged" | "stalled", ...ordinals: number[]): void {
    const { world } = this;
    for (const pod of world.pods.filter(({ ordinal }) => ordinals.includes(ordinal))) {
      this.story.push(`${pod.name} is ${how}`);
      if (how === "lost") world.loseNode(pod);
      else world.volumes.harm(pod.ordinal, how);
      world.crashContainer(pod);
    }
    this.wait();
  }

  /** Stalled members run again. */
  revive(): void {
    this.story.push("no member is stalled");
    this.world.volumes.revive();
    this.wait();
  }

  /** The owner stays, as after `adopt`. */
  loseState(): void {
    this.story.push("the state is lost");
    const { resources } = this.scenario.state.dynamic;
    for (const [key, { kind }] of resources) if (kind !== "identity") resources.delete(key);
  }

  deleteWorkload(): void {
    this.story.push("the workload is deleted");
    const name = clientServiceName(this.world.spec);
    this.world.surroundings.set(`Service/${name}`, { apiVersion: "v1", kind: "Service", metadata: { name } });
    this.world.workload = undefined;
    this.wait();
  }

  get isHealthy(): boolean {
    return this.world.pods.filter(({ ready }) => ready).length === this.config.replicas;
  }

  /** Throws unless the cluster is what the config says, without leftovers, and all promises were kept. */
  async verifyHealthy(): Promise<void> {
    this.verify();
    const { scenario, world } = this;
    const spec = specOf(this.config);
    scenario.faults.restart([]);
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec, 1);
    if (!this.isHealthy) this.fail("members are not ready");
    for (const name of recoveryClaimNames(spec)) if (world.volumes.object(name)) this.fail(`the claim ${name} is left`);
    if (world.jobs.get(restoreJobName(spec))) this.fail("the Job of a restore is left");
    for (const alarm of world.databases.alarms) this.fail(`the ${alarm} alarm is raised`);
    this.verify();
  }

  verify(): void {
    const { broken } = this.scenario.invariants;
    if (broken.length > 0) throw new Error([...broken, "what happened:", ...this.story].join("\n  "));
  }
}

/**
 * No preview knows who leads after an election, and the leader's turn comes last. After a reverted change of size, Pulumi
 * restores the Certificates before the engine can.
 */
function comparable(steps: string[]): string {
  const fixed = steps.filter((step) => !/move leadership|^restore Certificate|serves its new certificates/.test(step));
  return fixed.map((step) => step.replace(/(defragment|restart) db-\d/, "$1")).join("\n");
}
