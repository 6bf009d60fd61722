import { join } from "node:path";
import type { RetryPolicy, Scheme } from "../../writer/config";
import { type Aftermath, lookAfterwards } from "../evidence/aftermath";
import { outages, restartsBeforeRemoval } from "../evidence/timeline";
import type { Known } from "../known-options";
import type { Moment } from "../program/moments";
import type { Update } from "../program/update";
import { recordFault } from "../reports/fault-report";
import type { Scenario } from "../scenario";
import { LOAD_OPTIONS, type Observed, underLoad } from "./under-load";

/** An exact number, or the least and the most if timing decides. */
export type Count = number | [least: number, most: number];

/** Something that goes wrong during an update while clients write, and its expected outcome. */
export interface Fault {
  /** What goes wrong and when, as printed in the summary of the run. */
  fault: string;
  /** Purpose of the update, such as `adding TLS`. */
  during: string;
  /** Scheme that clients use before and after. */
  from: Scheme;
  to: Scheme;
  /** Changes the stack config. */
  edit?: (scenario: Scenario) => Promise<void>;
  /** Causes the fault. If the last update that it started fails, one more update follows. */
  happens: (run: FaultRun) => Promise<void>;
  /** How many pods replace others in total, including those that the fault itself replaces. */
  restarts: Count;
  /** How many of these pods never become ready. Default: none. */
  failedStarts?: Count;
  /** How many of them become ready, if the two ranges above allow too many. */
  readyStarts?: Count;
  /** Why writes stop. Default: writes must not fail. */
  stopsWrites?: string;
  /** Why acknowledged writes are lost. Default: none may be lost. */
  losesWrites?: string;
  /** Why leases may be lost although writes go on. Default: none may be lost. */
  losesLeases?: string;
  /** Why two members may be down, or look down, at the same time. Default: they must not. */
  takesTwoDown?: string;
  retry?: Partial<RetryPolicy>;
}

export const FAULT_OPTIONS: Known<Fault> = {
  fault: true,
  during: true,
  from: true,
  to: true,
  edit: true,
  happens: true,
  restarts: true,
  failedStarts: true,
  readyStarts: true,
  stopsWrites: true,
  losesWrites: true,
  losesLeases: true,
  takesTwoDown: true,
  retry: LOAD_OPTIONS.retry,
};

/** How the cluster reached the state that the config asks for. */
export type Reached =
  | "by the same update"
  | "by the next update"
  | `by the next update, after ${number} interrupted updates`
  | "by hand, then the next update";

export interface FaultEvidence extends Observed {
  /** Provider processes that outlived their CLI. */
  survivors: string[];
  reached: Reached;
  aftermath: Aftermath;
}

/** The updates of one fault, and the ways to interrupt them. */
export class FaultRun {
  readonly #updates: Update[] = [];
  #fixedByHand = false;
  #interrupted = 0;

  constructor(
    readonly scenario: Scenario,
    readonly folder: string,
  ) {}

  /** Starts `pulumi up` in the background. */
  start(stack = this.scenario.stack): Update {
    const update = stack.startUp(join(this.folder, `up-${this.#updates.length + 1}.txt`));
    this.#updates.push(update);
    return update;
  }

  /** Kills the CLI of an update, and runs `pulumi cancel`, as its user must before the next update. */
  async killCli(update: Update): Promise<void> {
    this.#interrupted++;
    update.killCli();
    await update.end();
    await this.scenario.stack.cancel();
  }

  async killProvider(update: Update): Promise<void> {
    this.#interrupted++;
    update.killProvider();
    await update.fail();
  }

  /** Presses Ctrl-C once. */
  async interrupt(update: Update): Promise<void> {
    this.#interrupted++;
    update.interrupt();
    await update.end();
  }

  /** Records that an operator had to fix something, for the report. */
  fixedByHand(): void {
    this.#fixedByHand = true;
  }

  /** Runs one more update if the last one did not succeed. */
  async finish(): Promise<Reached> {
    if (this.#updates.length > 0 && this.#updates.every((update) => update.code === 0)) return "by the same update";
    if (this.#updates.at(-1)?.code !== 0) await this.start().succeed();
    if (this.#fixedByHand) return "by hand, then the next update";
    return this.#interrupted > 1
      ? `by the next update, after ${this.#interrupted} interrupted updates`
      : "by the next update";
  }

  async survivors(): Promise<string[]> {
    return (await Promise.all(this.#updates.map((update) => update.survivors(10_000)))).flat();
  }

  sweep(): void {
    for (const update of this.#updates) update.sweep();
  }
}

/** Starts an update, and kills it at this moment. */
export function killed(part: "CLI" | "provider", when: Moment): Fault["happens"] {
  return async (run) => {
    const update = run.start();
    await update.said(when);
    await (part === "CLI" ? run.killCli(update) : run.killProvider(update));
  };
}

/** Causes a fault while clients write, lets an update finish the work, and collects what must hold afterwards. */
export async function causeFault(scenario: Scenario, fault: Fault, group: string): Promise<FaultEvidence> {
  const name = `${fault.during}, ${fault.fault}`.replace(/[^a-z0-9]+/gi, "-").slice(0, 60);
  await fault.edit?.(scenario);
  // Clients that try both schemes must not switch: the config is reverted, and the first scheme stays the right one.
  const to = fault.retry?.eitherScheme ? fault.from : fault.to;
  const evidence = await underLoad(scenario, name, { ...fault, to }, async (folder) => {
    const run = new FaultRun(scenario, folder);
    try {
      await fault.happens(run);
      const reached = await run.finish();
      return { reached, survivors: await run.survivors(), aftermath: await lookAfterwards(scenario, 0) };
    } finally {
      run.sweep();
    }
  });
  report(scenario, fault, group, evidence);
  return evidence;
}

function report(
  { members }: Scenario,
  fault: Fault,
  group: string,
  { writers, lost, pods, reached, aftermath }: FaultEvidence,
): void {
  const retrying = writers.find(({ name }) => name === "node");
  const names = members.map(({ name }) => name);
  recordFault({
    group,
    during: fault.during,
    fault: fault.fault,
    restarts: restartsBeforeRemoval(pods, members).length,
    needed: range(fault.restarts),
    written: writers.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    lost: lost.length,
    failed: retrying?.failed ?? 0,
    longestMs: retrying?.longestMs ?? 0,
    twoDown: outages(pods, names).length > 0,
    reached: aftermath.previewTrouble ? "not reached" : reached,
  });
}

export function range(count: Count): [least: number, most: number] {
  return typeof count === "number" ? [count, count] : count;
}
