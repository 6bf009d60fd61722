import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { spawnInBackground } from "../background.ts";
import { repository } from "../cluster/clone.ts";
import { elapsed, report } from "../progress.ts";
import { failure, none, type Tally, tallyOfJest } from "../tally.ts";

/** Runs a command that counts as one test. */
export async function check(title: string, command: string[]): Promise<Tally> {
  const started = Date.now();
  const status = await untilEnd(spawn(command[0] as string, command.slice(1), { cwd: repository, stdio: "inherit" }));
  report(`${title}: ${status === 0 ? "passed" : "FAILED"} (${elapsed(started)})`);
  return status === 0 ? { ...none, passed: 1 } : failure(title);
}

export class Stopped extends Error {}

/** Waits for the exit code. After Ctrl-C it throws, so that what the tests needed is removed before this process ends. */
export async function untilEnd(child: ChildProcess): Promise<number | null> {
  let signal: NodeJS.Signals | undefined;
  const stop = (received: NodeJS.Signals) => {
    signal = received;
    child.kill(received);
  };
  process.on("SIGINT", stop).on("SIGTERM", stop);
  const [status] = (await once(child, "close")) as [number | null];
  process.off("SIGINT", stop).off("SIGTERM", stop);
  if (signal) throw new Stopped(`the tests were stopped by ${signal}`);
  return status;
}

const ES_MODULES = ["--experimental-vm-modules", "--no-warnings=ExperimentalWarning"];

/** The arguments with which Node starts Jest. */
export function jestOnNode({ esModules = true }: Pick<JestOptions, "esModules">): string[] {
  return [...(esModules ? ES_MODULES : []), "node_modules/jest/bin/jest.js"];
}

interface JestOptions {
  /** A command that runs another one, such as `unshare --net`. */
  within?: string[];
  /** Other parts, which get the CPU first. The output is then printed at the end. */
  behind?: Promise<unknown> | undefined;
  /** Whether tests load an ES module, such as the Kubernetes client. Node then compiles all modules again for each test file. */
  esModules?: boolean;
}

/** Runs Jest and counts its tests. */
export async function jest(
  title: string,
  args: string[],
  env: NodeJS.ProcessEnv,
  { behind, within = [], esModules = true }: JestOptions = {},
): Promise<Tally> {
  const started = Date.now();
  const folder = mkdtempSync(join(tmpdir(), "pulumi-etcd-test-"));
  const result = join(folder, "result.json");
  const [program = "", ...command] = [...within, process.execPath, ...jestOnNode({ esModules })];
  const output = behind ? "pipe" : "inherit";
  command.push("--json", `--outputFile=${result}`, ...args);
  const options: SpawnOptions = { cwd: repository, env, stdio: ["ignore", output, output] };
  const child = behind ? spawnInBackground([program, ...command], options, behind) : spawn(program, command, options);
  const printed: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream?.on("data", (chunk: Buffer) => printed.push(chunk));
  const status: number | null = behind ? (await once(child, "close"))[0] : await untilEnd(child);
  process.stderr.write(Buffer.concat(printed));
  const tally = tallyOfJest(title, result, status);
  rmSync(folder, { recursive: true });
  const { passed, failures, skipped } = tally;
  report(`${title}: ${passed} passed, ${failures.length} failed, ${skipped} skipped (${elapsed(started)})`);
  return tally;
}

/** Arguments that select projects of jest.config.js. */
export const projects = (...names: string[]): string[] => ["--selectProjects", ...names];

export const allCores = "--maxWorkers=100%";

export const SIMULATION_HANGS_MS = 1_800_000;

/** Arguments with which Jest's timeouts count CPU time. A test that hangs ends after `hangsAfterMs`. */
export function byProcessorTime(hangsAfterMs: number): string[] {
  return [allCores, "--env=./tests/processor-limit.js", `--testTimeout=${hangsAfterMs}`];
}

/** At least two, because a test file on machines or on Kubernetes often waits. */
export const filesAtOnce = `--maxWorkers=${Math.max(2, availableParallelism() >> 1)}`;
