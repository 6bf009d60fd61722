import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { exists, parentOf, type RunningProcess, signal } from "../program/processes";
import { type Environment, environment, repository } from "./environment";

type ClusterProcess = "kube-apiserver" | "cert-manager-controller" | "kube-controller-manager";

/** Why tests cannot stop processes of this cluster; undefined if they can. */
export function withoutControlPlane(): string | undefined {
  const isLocal = environment().variables.PULUMI_ETCD_LOCAL_STATE !== undefined;
  return isLocal ? undefined : "only the local cluster lets tests stop its processes";
}

interface LocalCluster {
  keeper: RunningProcess;
  processes: Record<string, RunningProcess>;
}

export function localCluster({ variables }: Environment): LocalCluster {
  return JSON.parse(readFileSync(join(variables.PULUMI_ETCD_LOCAL_STATE ?? "", "settings.json"), "utf8"));
}

/** Runs a command of tools/cli.ts. */
export async function changeLocalCluster(...args: string[]): Promise<void> {
  const { variables: env } = environment();
  if (!env.PULUMI_ETCD_LOCAL_STATE) throw new Error(`only the local cluster lets tests set its ${args[0]}`);
  await promisify(execFile)(process.execPath, [join(repository, "tools", "cli.ts"), ...args], { env });
}

/** Stops a process of the cluster with SIGSTOP; returns a function that resumes it. */
export function pauseProcess(environment: Environment, name: ClusterProcess): () => void {
  const process = localCluster(environment).processes[name];
  if (!process || !exists(process)) throw new Error(`${name} does not run`);
  signal(process, "SIGSTOP");
  paused.add(process);
  return () => {
    resume(process);
    paused.delete(process);
  };
}

/** The parent, nsenter, stops together with its child and must be resumed, too. */
function resume(process: RunningProcess): void {
  signal(process, "SIGCONT");
  const parent = parentOf(process);
  if (parent && /^nsenter /.test(parent.command)) signal(parent, "SIGCONT");
}

/** Resumed when the tests end, however they end: a stopped API server makes the cluster useless. */
const paused = new Set<RunningProcess>();
process.on("exit", () => {
  for (const each of paused) resume(each);
});
