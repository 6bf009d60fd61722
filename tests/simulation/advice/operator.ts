import type { EtcdSpec } from "../../../config";
import { EngineKilled, type Fault, plainSpec, Scenario, type World, type WorldOptions } from "../world";
import { printed } from "../world/failures";
import type { UpdateResult } from "../world/program";

/** Keys that are set. `undefined` removes one. */
export type Edit = Record<string, unknown>;

/** What happens to a cluster of three, and what its operator does about it. */
export type Story = (operator: Operator) => Promise<unknown>;

/** The stories of each section of docs/recovery.md, by its heading. */
export type Stories = Record<string, Record<string, Story>>;

export const ALL = ["db-0", "db-1", "db-2"];
export const MIB = 1024 ** 2;
export const issuer = (name: string): Edit => ({ tls: { issuerRef: { name, kind: "Issuer" } } });
export const memory = (limit: string): Edit => ({ resources: { limits: { memory: limit } } });
/** Any change that restarts the members. */
export const RESTART: Edit = { settings: { logLevel: "warn" } };

const LONGEST_UPDATE_MS = 20 * 60_000;
const KILL: Fault = { kind: "kill-before", change: 0, call: 0, choice: 0 };

const isObject = (value: unknown): value is Edit => typeof value === "object" && !!value && !Array.isArray(value);

function edited(config: Edit, edit: Edit): Edit {
  const merged = Object.entries(edit).map(([key, value]) => {
    const before = config[key];
    return [key, isObject(value) ? edited(isObject(before) ? before : {}, value) : value];
  });
  const kept = Object.entries({ ...config, ...Object.fromEntries(merged) }).filter(([, value]) => value !== undefined);
  return Object.fromEntries(kept);
}

/** Somebody who edits one config, and runs `pulumi up` once after each edit. */
export class Operator {
  scenario: Scenario;
  private config: Edit = { rollout: { stepTimeout: "30s" } };

  /** `isSecure`: the cluster has mTLS and users, takes snapshots before updates, and has used requests in its config. */
  constructor(
    readonly isSecure: boolean,
    private readonly code?: string,
  ) {}

  get world(): World {
    return this.scenario.world;
  }

  get spec(): EtcdSpec {
    return plainSpec(3, this.config);
  }

  /** Creates the cluster. */
  async begin(config: Edit = {}, options: WorldOptions = {}): Promise<void> {
    const auth = { secretName: "root", enabled: true };
    if (this.isSecure) this.edit({ ...issuer("ca-a"), auth, backup: { schedule: "@daily", before: true } });
    // Requests count as used if the cluster is created with them.
    if (this.isSecure) this.edit({ rollout: { replace: "db-1" }, maintenance: { defragment: "earlier" } });
    this.edit(config);
    this.scenario = new Scenario(this.spec, options);
    this.wait();
    this.world.data.matters = true;
    this.putUser("root", "root", "secret");
    for (const name of ["standard", "fast"])
      this.world.surroundings.set(`StorageClass/${name}`, { apiVersion: "", kind: "StorageClass", metadata: { name } });
    await this.succeeds();
  }

  edit(edit: Edit): void {
    this.config = edited(this.config, edit);
  }

  putUser(name: string, username: string, password: string): void {
    const data = { username: btoa(username), password: btoa(password) };
    this.world.secrets.set(name, { apiVersion: "v1", kind: "Secret", metadata: { name, resourceVersion: "1" }, data });
  }

  /** Its Services and volumes stay. */
  deleteWorkload(): void {
    this.world.surroundings.set("Service/db", { apiVersion: "v1", kind: "Service", metadata: { name: "db" } });
    this.world.workload = undefined;
    this.wait();
  }

  taintNode(key: string): void {
    const { room } = this.world;
    const node = { ...room.node(), spec: { taints: [{ key, effect: "NoSchedule" }] } };
    room.node = () => node;
  }

  wait(): void {
    this.world.timeline.advance(30_000);
  }

  /** Jest cannot interrupt an update that never ends, because virtual time needs no timer. */
  private async up(): Promise<UpdateResult> {
    const { scenario, world } = this;
    const { onStep } = world;
    const end = world.now() + LONGEST_UPDATE_MS;
    world.onStep = () => {
      onStep();
      if (world.now() < end) return;
      scenario.invariants.fail("an update does not end");
      scenario.faults.restart([KILL]);
    };
    return scenario.once(this.spec).finally(() => Object.assign(world, { onStep }));
  }

  /** Returns what the update prints. `code`: if it is not that of the story's section. */
  async fails(edit: Edit = {}, code = this.code): Promise<string> {
    const text = printed(await this.failure(edit));
    this.scenario.failures.push(text);
    if (code !== undefined && !text.includes(`${code}: `))
      throw new Error(`${JSON.stringify(edit)} does not fail with ${code}: ${text}`);
    return text;
  }

  private async failure(edit: Edit): Promise<unknown> {
    this.edit(edit);
    const error = await this.up().then(
      () => undefined,
      (thrown) => thrown,
    );
    if (!error) throw new Error(`the update succeeds with ${JSON.stringify(edit)}`);
    this.scenario.disturb([]);
    this.wait();
    return error;
  }

  /** Something happens once the update has restarted so many members. */
  afterRestarts(count: number, happen: () => void): void {
    const { faults, invariants } = this.scenario;
    const target = invariants.evictions.length + count;
    faults.onCall = () => {
      if (invariants.evictions.length < target) return;
      faults.onCall = () => {};
      this.world.disturbedAt = this.world.now();
      happen();
    };
  }

  /** An update ends without a word, after so many restarts. */
  async isKilled(edit: Edit, restarts: number): Promise<void> {
    this.afterRestarts(restarts, () => this.scenario.faults.restart([KILL]));
    expect(await this.failure(edit)).toBeInstanceOf(EngineKilled);
  }

  async succeeds(edit: Edit = {}): Promise<UpdateResult> {
    this.edit(edit);
    const result = await this.up().catch((error) => {
      const before = this.scenario.failures.join("\n");
      throw new Error(`${JSON.stringify(edit)} does not help: ${printed(error)}\nbefore that: ${before}`, {
        cause: error,
      });
    });
    this.wait();
    return result;
  }

  /** The cluster is as its config says, takes writes, and has broken no promise on its way. */
  async verify(): Promise<void> {
    const { scenario, world, spec } = this;
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec, 1);
    scenario.verify();
    world.databases.write(1);
    const serving = world.raft.members.filter((member) => world.available(member));
    expect([serving.length, [...world.databases.alarms]]).toEqual([spec.replicas, []]);
  }
}
