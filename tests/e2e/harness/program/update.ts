import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { type BackgroundCommand, tail } from "./command";
import type { Moment } from "./moments";
import type { CheckedCommand } from "./preview-check";
import { descendants, exists, identify, type RunningProcess, signal } from "./processes";
import { type Progress, type StepLog, shownProgress } from "./step-log";
import { fits } from "./step-pattern";
import { unwrapped } from "./terminal-lines";

/** Time limits for one message of an update, and for the whole update. */
const MOMENT_DEADLINE_MS = 180_000;
const END_DEADLINE_MS = 6 * 60_000;

/** Part of the command line of Pulumi's process for dynamic providers. */
const PROVIDER = /dynamic-provider/;

/** A running `pulumi up`, and ways to interrupt it. */
export class Update {
  #left: RunningProcess[] = [];

  constructor(
    private readonly command: BackgroundCommand,
    private readonly log: StepLog,
    private finish?: CheckedCommand["finish"],
  ) {}

  get printed(): string {
    return unwrapped(this.command.output);
  }

  /** Exit code; undefined while the update runs. */
  get code(): number | undefined {
    return this.command.code;
  }

  /** The steps that are complete. */
  get steps(): Progress[] {
    return this.#progress().filter(({ isDone }) => isDone);
  }

  /** Waits until the update shows a step, and returns it. */
  said(moment: Moment): Promise<Progress> {
    const isMeant = (step: Progress): boolean => moment.some((pattern) => fits(step, pattern));
    return this.#moment(`the step ${inspect(moment)}`, () => this.#progress().find(isMeant));
  }

  #progress(): Progress[] {
    return shownProgress({ stdout: this.command.output, entries: this.log.entries });
  }

  /**
   * Waits until this many steps are complete, and returns the last one; undefined if the update succeeded with fewer.
   */
  async stepsDone(count: number): Promise<Progress | undefined> {
    await this.#moment(`step ${count}`, () => (this.steps.length >= count || this.code === 0 ? true : undefined));
    return this.steps[count - 1];
  }

  /** Kills the CLI alone: its plugins and providers must notice by themselves. */
  killCli(): void {
    this.#left = this.#started();
    signal(this.#cli(), "SIGKILL");
  }

  /** Kills the provider process alone, in which the walk runs. */
  killProvider(): void {
    signal(this.#provider(), "SIGKILL");
  }

  /** Suspends the provider during `work`, for a fault that must come between two of its steps. */
  async suspended<T>(work: () => Promise<T>): Promise<T> {
    const provider = this.#provider();
    signal(provider, "SIGSTOP");
    return work().finally(() => signal(provider, "SIGCONT"));
  }

  #provider(): RunningProcess {
    const [provider] = this.#started().filter(({ command }) => /^\S*node\b/.test(command) && PROVIDER.test(command));
    if (!provider) throw new Error(`there is no provider process among ${JSON.stringify(this.#started())}`);
    return provider;
  }

  /** Sends the signal of Ctrl-C. */
  interrupt(): void {
    signal(this.#cli(), "SIGINT");
  }

  /** Waits until the update ends; returns its exit code. */
  async end(): Promise<number> {
    const code = await this.command.end(END_DEADLINE_MS);
    const { finish } = this;
    this.finish = undefined;
    finish?.(code, this.log.entries);
    return code;
  }

  /** Waits until the update ends. It must succeed. */
  async succeed(): Promise<void> {
    const code = await this.end();
    if (code !== 0) throw new Error(`pulumi up ended with code ${code}:\n${tail(this.printed)}`);
  }

  /** Waits until the update ends, and returns its output. It must fail. */
  async fail(): Promise<string> {
    const code = await this.end();
    if (code === 0) throw new Error(`pulumi up was expected to fail, but succeeded:\n${tail(this.printed)}`);
    return this.printed;
  }

  /** Provider processes of a killed CLI that have not ended by themselves within this time. */
  async survivors(withinMs: number): Promise<string[]> {
    const alive = () => this.#left.filter(({ command }) => PROVIDER.test(command)).filter(exists);
    for (const end = Date.now() + withinMs; alive().length > 0 && Date.now() < end;) await sleep(200);
    return alive().map(({ command }) => command);
  }

  /** Kills the remaining processes of a killed CLI. */
  sweep(): void {
    for (const process of this.#left) signal(process, "SIGKILL");
    this.command.kill();
  }

  #cli(): RunningProcess {
    const found = this.command.pid === undefined ? undefined : identify(this.command.pid);
    if (!found) throw new Error(`pulumi up has ended already:\n${tail(this.printed)}`);
    return found;
  }

  #started(): RunningProcess[] {
    return descendants(this.#cli().pid);
  }

  async #moment<T>(what: string, look: () => T | undefined): Promise<T> {
    for (const end = Date.now() + MOMENT_DEADLINE_MS; ; await sleep(20)) {
      const ended = this.code !== undefined;
      const found = look();
      if (found !== undefined) return found;
      if (!ended && Date.now() < end) continue;
      throw new Error(
        `pulumi up ${ended ? "ended without" : "took too long until"} ${what}:\n${tail(this.printed, 80)}`,
      );
    }
  }
}
