import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, isAbsolute } from "node:path";

/*
 * With `--run-program`, a refresh or destroy gives the program the old outputs of every resource, exactly as
 * `up --target` does for the resources that it skips. Pulumi has no API to tell these cases apart, so this module reads
 * the CLI's command line.
 */

export interface RunningProcess {
  pid: number;
  parent: number;
  args: string[];
}

/** Pulumi commands, including their aliases. */
const APPLYING = ["up", "update", "preview", "pre", "watch"];
const NOT_APPLYING = ["refresh", "destroy", "down", "dn"];

/** Flags that do not consume the next argument. Any other flag before the command does. */
const WITHOUT_VALUE =
  /=|^-[^-].|^-[eQ]$|^--(emoji|fully-qualify-stack-names|disable-integrity-checking|logflow|logtostderr|non-interactive)$/;

/** Whether this program runs for a refresh or a destroy, which apply no inputs. False if in doubt. */
export function appliesNothing(processes = listProcesses(), pid = process.pid): boolean {
  const lines = commandLines(processes, pid);
  return lines.length > 0 && lines.every((args) => NOT_APPLYING.includes(commandOf(args)));
}

/** The arguments of each CLI process that may be running this program. Empty if they cannot be read. */
export function commandLines(processes = listProcesses(), pid = process.pid): string[][] {
  return clisOf(processes, pid).map(({ args }) => args.slice(1));
}

/** Skips flag values, because a stack, directory or message may have the same name as a command. */
function commandOf(args: string[]): string {
  for (let index = 0; index < args.length; index++) {
    const arg = args[index]!;
    if (APPLYING.includes(arg) || NOT_APPLYING.includes(arg)) return arg;
    if (/^-./.test(arg) && !WITHOUT_VALUE.test(arg)) index++;
  }
  return "";
}

/** The CLI that has started this process. The Automation API may have installed it outside of the PATH. */
export function cliProgram(processes = listProcesses(), pid = process.pid): string {
  const [cli] = clisOf(processes, pid);
  if (cli && existsSync(`/proc/${cli.pid}/exe`)) return realpathSync(`/proc/${cli.pid}/exe`);
  return cli && isAbsolute(cli.args[0]!) ? cli.args[0]! : "pulumi";
}

/**
 * An ordinary program is a descendant of its CLI. Inline Automation API programs share a process, which starts the
 * CLIs.
 */
function clisOf(processes: RunningProcess[], pid: number): RunningProcess[] {
  const isCli = ({ args }: RunningProcess): boolean => basename(args[0] ?? "") === "pulumi";
  const inline = processes.filter((each) => each.parent === pid && isCli(each) && each.args.includes("auto.inline"));
  if (inline.length > 0) return inline;
  const unvisited = new Map(processes.map((each) => [each.pid, each]));
  for (let each = unvisited.get(pid); each; each = unvisited.get(each.parent)) {
    if (isCli(each)) return [each];
    unvisited.delete(each.pid);
  }
  return [];
}

/** Containers often have no `ps`, and macOS has no /proc. Windows has neither. */
function listProcesses(): RunningProcess[] {
  if (existsSync("/proc/self/stat"))
    return readdirSync("/proc").map(Number).filter(Number.isInteger).flatMap(readProcess);
  try {
    return execFileSync("ps", ["-A", "-ww", "-o", "pid=", "-o", "ppid=", "-o", "args="], { encoding: "utf8" })
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .map(([pid, parent, ...args]) => ({ pid: Number(pid), parent: Number(parent), args }));
  } catch {
    return [];
  }
}

function readProcess(pid: number): RunningProcess[] {
  try {
    const parent = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return [{ pid, parent: Number(parent), args: readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0") }];
  } catch {
    // The process has exited in the meantime.
    return [];
  }
}
