import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { succeeds } from "./command.ts";

const SIGNALS: NodeJS.Signals[] = ["SIGINT", "SIGTERM", "SIGHUP"];

/**
 * Starts a command that gets only the CPU time that nothing else wants, until `foreground` settles. It ends with this
 * process.
 *
 * `nice` is not enough: with autogroups Linux shares time between sessions first (sched(7)), and every Pulumi command of the
 * tests has its own. So the command gets a session, too, with the lowest priority.
 */
export function spawnInBackground(
  command: string[],
  options: SpawnOptions,
  foreground: Promise<unknown>,
): ChildProcess {
  const idle = succeeds("chrt", ["--idle", "0", "true"]) ? ["chrt", "--idle", "0"] : [];
  const args = ["-n", "19", ...idle, ...command];
  const child = endWithThisProcess(() => spawn("nice", args, { ...options, detached: true }));
  niceSession(child, 19);
  const hurry = (): void => niceSession(child, 0);
  foreground.then(hurry, hurry);
  return child;
}

function niceSession({ pid, exitCode, signalCode }: ChildProcess, value: number): void {
  if (exitCode !== null || signalCode !== null) return;
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(value));
  } catch {
    // Without autogroups the priority of the process decides.
  }
}

/** The terminal's signals do not reach another session. */
function endWithThisProcess(start: () => ChildProcess): ChildProcess {
  const forget = (): void => {
    process.off("exit", end);
    for (const signal of SIGNALS) process.off(signal, onSignal);
  };
  const end = (): void => {
    forget();
    if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  };
  const onSignal = (signal: NodeJS.Signals): void => {
    end();
    // A listener keeps the signal from ending this process.
    if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
  };
  // Before the start: a signal that finds no listener ends this process at once, and would leave the child running.
  for (const signal of SIGNALS) process.on(signal, onSignal);
  const child = start();
  process.on("exit", end);
  return child.on("exit", forget);
}
