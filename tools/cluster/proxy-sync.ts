import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../errors.ts";
import { isRunning } from "../process-identity.ts";
import { paths } from "./clone.ts";
import { node } from "./components.ts";
import { kubeProxy } from "./configuration.ts";
import { kill } from "./process.ts";
import { eventually } from "./ready.ts";
import { firstNode, readSettings } from "./settings.ts";
import { logOf, start } from "./supervisor.ts";

export function parseProxySync(text: string): number {
  if (["1", "10"].includes(text)) return Number(text);
  throw new UserError(`kube-proxy's period is ${JSON.stringify(text)}, but must be 1 or 10 (seconds)`, 2);
}

/** Restarts the first node's kube-proxy with this `minSyncPeriod`. Its rules stay in force meanwhile. */
export async function setProxySync(seconds: number): Promise<void> {
  const settings = readSettings();
  if (!settings?.keeper || !isRunning(settings.keeper))
    throw new UserError("the local cluster is not running. Start it with `make cluster`");
  const running = settings.processes["kube-proxy"];
  if (running) await kill(running);
  const first = firstNode(settings);
  writeFileSync(join(paths.cluster, "config", "kube-proxy.json"), JSON.stringify(kubeProxy(first, seconds)));
  const log = (): string => readFileSync(logOf("kube-proxy"), "utf8");
  const before = log().length;
  await start(settings, settings.keeper, node(first));
  await eventually("kube-proxy has not started", settings, async () => {
    const since = log().slice(before);
    if (!since.includes("Caches are synced")) throw new Error(since || "it has logged nothing");
  });
}
