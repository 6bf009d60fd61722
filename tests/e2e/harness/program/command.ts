import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { descendants } from "./processes";

/** Outcome of a command that has ended. */
export interface CommandResult {
  /** 128 or more if a signal ended the command. */
  code: number;
  stdout: string;
  /** Only of Pulumi, whose wrapped messages are joined in `stdout`. */
  asPrinted?: string;
  stderr: string;
  durationMs: number;
}

export interface CommandOptions {
  cwd?: string;
  env: NodeJS.ProcessEnv;
  /** After this time the command and all its descendants are killed; `stderr` then says so. */
  timeoutMs: number;
}

/** Running commands: none may outlive the test run. */
const running = new Set<ChildProcess>();

process.on("exit", () => {
  for (const child of running) killTree(child);
});
// Without these, Ctrl-C ends this process without the event above.
process.once("SIGINT", () => process.exit(130));
process.once("SIGTERM", () => process.exit(143));

/**
 * A command that leaves the CPU to the cluster and its clients. Elsewhere, Pulumi runs on another machine than they do. On
 * a small machine it would take the time that they need, and writes would fail for no other reason.
 *
 * Linux divides the CPU between sessions first, so the nice value of the session counts as well (sched(7), autogroup).
 */
export function yielding(command: string[]): string[] {
  const script = '{ echo 10 > /proc/self/autogroup; } 2> /dev/null; exec nice -n 10 "$@"';
  return ["sh", "-c", script, "sh", ...command];
}

/** Runs a command until it ends, whatever its exit code. */
export function runCommand(command: string[], options: CommandOptions): Promise<CommandResult> {
  const started = Date.now();
  const [name = "", ...args] = command;
  const child = spawn(name, args, { ...options, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  running.add(child);
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  child.stdout.on("data", (chunk: Buffer) => out.push(chunk));
  child.stderr.on("data", (chunk: Buffer) => err.push(chunk));
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      err.push(Buffer.from(`\nkilled: ${command.join(" ")} took longer than ${options.timeoutMs} ms\n`));
      killTree(child);
    }, options.timeoutMs);
    child.on("error", (error) => {
      clearTimeout(timer);
      running.delete(child);
      reject(new Error(`${name} could not be started: ${error.message}`));
    });
    child.on("close", (code, signal) => {
      clearTimeout(timer);
      running.delete(child);
      resolve({
        code: code ?? (signal ? 137 : 1),
        stdout: Buffer.concat(out).toString(),
        stderr: Buffer.concat(err).toString(),
        durationMs: Date.now() - started,
      });
    });
  });
}

/** A command that runs in the background. */
export class BackgroundCommand {
  readonly #child: ChildProcess;
  readonly #ended: Promise<number>;
  #code: number | undefined;

  constructor(
    readonly command: string[],
    env: NodeJS.ProcessEnv,
    /** File for stdout and stderr. */
    readonly logFile: string,
    cwd?: string,
  ) {
    const log = openSync(logFile, "a");
    const [name = "", ...args] = command;
    this.#child = spawn(name, args, { env, ...(cwd && { cwd }), detached: true, stdio: ["ignore", log, log] });
    closeSync(log);
    running.add(this.#child);
    this.#ended = new Promise((resolve) => {
      const end = (code: number) => {
        running.delete(this.#child);
        this.#code = code;
        resolve(code);
      };
      this.#child.on("error", () => end(127));
      this.#child.on("exit", (code) => end(code ?? 137));
    });
  }

  /** Exit code; undefined while the command runs. */
  get code(): number | undefined {
    return this.#code;
  }

  /** Undefined if the command could not be started. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  get output(): string {
    return readFileSync(this.logFile, "utf8");
  }

  /** Waits until the command ends. After the grace time it is killed with all its descendants. */
  async end(graceMs: number): Promise<number> {
    const timer = setTimeout(() => killTree(this.#child), graceMs);
    const code = await this.#ended;
    clearTimeout(timer);
    return code;
  }

  kill(): void {
    if (this.#code === undefined) killTree(this.#child);
  }
}

/**
 * Kills a process and all its descendants. Killing its process group is not enough: Pulumi starts plugins in groups of
 * their own.
 */
function killTree(child: ChildProcess): void {
  if (child.pid === undefined) return;
  for (const pid of [child.pid, ...descendants(child.pid).map((process) => process.pid)]) {
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // The process has already ended.
    }
  }
}

/** The last lines of an output, for error messages. */
export function tail(text: string, lines = 40): string {
  return text.trimEnd().split("\n").slice(-lines).join("\n");
}
