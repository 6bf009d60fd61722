import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { cacheRoot } from "../cache.ts";
import { output } from "../command.ts";
import { debianEnvironment, debianFolder } from "../debian.ts";
import { UserError } from "../errors.ts";
import { binary } from "../go-tools.ts";
import { identify, isRunning, type ProcessIdentity } from "../process-identity.ts";
import { paths } from "./clone.ts";
import { asSeenInside } from "./inside.ts";
import { childOf, startDetached } from "./process.ts";
import { fixed } from "./settings.ts";

/** Options of `unshare` for a keeper. */
export const NAMESPACES =
  "--pid --fork --kill-child --mount --mount-proc --net --uts --ipc --propagation private".split(" ");

/**
 * Starts the keeper: the process that holds the cluster's namespaces (pid, mount, network, host name, IPC).
 *
 * It is the first process of the pid namespace. When it is killed, the kernel kills all others, and removes their
 * mounts and network interfaces. So `cluster down` is complete, whatever happened to the cluster before.
 */
export async function startKeeper(volumesOnDisk: boolean): Promise<ProcessIdentity> {
  const script = join(import.meta.dirname, "keeper.sh");
  const setup = [
    "sh",
    script,
    paths.cluster,
    cacheRoot,
    asSeenInside(binary("pause")),
    fixed.nodeName,
    volumesOnDisk ? "disk" : "memory",
  ];
  const env = { PATH: debianEnvironment(debianFolder()).PATH };
  const parent = startDetached("unshare", [...NAMESPACES, ...setup], join(paths.logs, "keeper.log"), env);
  const keeper = identify(await childOf(parent));
  if (!keeper) throw new UserError(`the cluster's first process ended immediately: see ${paths.logs}/keeper.log`);
  return keeper;
}

export function enter(keeper: ProcessIdentity): string[] {
  return ["--target", String(keeper.pid), "--pid", "--mount", "--net", "--uts", "--ipc", "--wd=/", "--"];
}

/** Runs a command in the cluster's namespaces, and returns its stdout. */
export function runInside(keeper: ProcessIdentity, command: string, args: string[]): Promise<string> {
  return output("nsenter", [...enter(keeper), command, ...args], { env: insideEnvironment() });
}

export function insideEnvironment(): NodeJS.ProcessEnv {
  return { ...debianEnvironment(asSeenInside(debianFolder())), HOME: "/root" };
}

/** Waits until keeper.sh has prepared the mounts and has become the keeper. */
export async function waitForMounts(keeper: ProcessIdentity): Promise<void> {
  for (let attempt = 0; attempt < 100 && isRunning(keeper); attempt++) {
    if (readFileSync(`/proc/${keeper.pid}/comm`, "utf8").trim() === "pause") return;
    await sleep(30);
  }
  throw new UserError(`the cluster's mounts could not be created: see ${paths.logs}/keeper.log`);
}
