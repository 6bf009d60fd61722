import { Cluster } from "../../../../engine/cluster";
import { verifyMembership } from "../../../../engine/update";
import type { Known } from "../../../e2e/harness/known-options";
import { Writer } from "../../ssh/writer";
import type { Machine } from "../../systemd/machine";
import { type FaultyHosts, GOAL_OPTIONS, type Goal } from "./hosts";
import { recordHostFault } from "./report";
import { starts, twoDown } from "./service-events";
import type { HostUpdate } from "./update";

/** Something that goes wrong during an update of three members on hosts, and its expected outcome. */
export interface HostFault {
  /** Purpose of the update, such as `adding TLS`. */
  during: string;
  /** What goes wrong and when. */
  fault: string;
  from: Goal;
  to: Goal;
  /** Causes the fault. If the last update that it started fails, one more update follows. */
  happens: (run: FaultRun) => Promise<void>;
  /** How often members begin to serve, in total; a range if timing decides. */
  restarts: [least: number, most: number];
  /** Why two members may be down at the same time. Default: they must not. */
  takesTwoDown?: string;
}

export const FAULT_OPTIONS: Known<HostFault> = {
  during: true,
  fault: true,
  from: GOAL_OPTIONS,
  to: GOAL_OPTIONS,
  happens: true,
  restarts: true,
  takesTwoDown: true,
};

/** The next update would wait 15 seconds for the killed one. */
const FORGET_KILLED = "rm -f /etc/etcd/pulumi-etcd/lease.json";

/** The updates of one fault. */
export class FaultRun {
  readonly updates: HostUpdate[] = [];
  interrupted = 0;

  constructor(
    readonly cluster: FaultyHosts,
    private goal: Goal,
  ) {}

  host(name: string): Machine {
    return this.cluster.hosts.find((host) => host.name === name)!;
  }

  get target(): Goal {
    return this.goal;
  }

  /** `further`: settings of this update alone, such as a short time limit if it must fail. */
  start(further: Partial<Goal> = {}): HostUpdate {
    const update = this.cluster.startUpdate({ ...this.goal, ...further });
    this.updates.push(update);
    return update;
  }

  /** The config is changed again: the updates that follow ask for this. */
  ask(goal: Goal): void {
    this.goal = goal;
  }

  async kill(update: HostUpdate): Promise<void> {
    this.interrupted += 1;
    await update.kill();
  }

  /** As `kill`; the next update can begin at once. */
  async killAndForget(update: HostUpdate): Promise<void> {
    await this.kill(update);
    this.host("etcd-0").inside(FORGET_KILLED);
  }

  /** Lets the last update succeed, or one more. Returns which update has reached the state. */
  async finish(): Promise<string> {
    if (this.updates.every(({ succeeded }) => succeeded)) return "by the same update";
    if (!this.updates.at(-1)?.succeeded) await this.start().succeed();
    return this.interrupted > 1
      ? `by the next update, after ${this.interrupted} interrupted updates`
      : "by the next update";
  }
}

/** Causes a fault while a client writes, lets an update finish the work, and tests what must hold afterwards. */
export async function causeFault(cluster: FaultyHosts, fault: HostFault): Promise<void> {
  await bringTo(cluster, fault.from);
  cluster.reached = undefined;
  const before = cluster.events();
  const ways = [fault.from, fault.to].map((goal) => cluster.wayTo(goal));
  const writer = new Writer(cluster.addresses, ways, `${Date.now()}/`).start(20);
  const run = new FaultRun(cluster, fault.to);
  let reached: string;
  try {
    await fault.happens(run);
    reached = await run.finish();
    remember(cluster, run.target);
  } catch (error) {
    for (const update of run.updates) await update.kill();
    // The members may not answer. That is not the reason.
    await writer.stop().catch(() => undefined);
    throw error;
  }
  const tally = await writer.stop();
  const events = cluster.events().map((all, host) => all.slice(before[host]!.length));
  const restarts = events.map(starts).reduce((sum, count) => sum + count, 0);
  const row = {
    ...{ during: fault.during, fault: fault.fault, restarts, needed: fault.restarts, reached },
    ...{ written: tally.acknowledged, lost: tally.lost.length, failed: tally.failed.length },
    ...{ longestMs: tally.longestMs, twoDown: twoDown(events) },
  };
  const plan = await cluster.plan(cluster.requestFor(run.target));
  const limits: Record<string, boolean> = {
    "leaves nothing to do": plan.length === 0,
    "loses no acknowledged write": row.lost === 0,
    "fails no write": row.failed === 0,
    "goes on writing": row.written > 100,
    "never has two members down at the same time": Boolean(fault.takesTwoDown) || !row.twoDown,
    "restarts only members that are not up to date": restarts >= fault.restarts[0] && restarts <= fault.restarts[1],
  };
  const missed = Object.keys(limits).filter((limit) => !limits[limit]);
  recordHostFault({ ...row, missed });
  expect({ missed, plan, lost: tally.lost, failed: tally.failed }).toEqual({
    missed: [],
    plan: [],
    lost: [],
    failed: [],
  });
}

/** An update without faults, unless the members are in that state already. */
async function bringTo(cluster: FaultyHosts, goal: Goal): Promise<void> {
  if (JSON.stringify(cluster.reached) === JSON.stringify(goal)) return;
  await cluster.startUpdate(goal).succeed();
  remember(cluster, goal);
  const { spec } = cluster.earlier!;
  await verifyMembership(new Cluster(cluster.ports(spec), spec));
}

/** As Pulumi's state does after an update that has succeeded. */
function remember(cluster: FaultyHosts, goal: Goal): void {
  cluster.reached = goal;
  const { spec, ca } = cluster.requestFor(goal);
  cluster.earlier = { spec, ...(ca !== undefined && { ca }) };
}
