import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../errors.ts";
import { isRunning } from "../process-identity.ts";
import { paths } from "./clone.ts";
import { corefile } from "./configuration.ts";
import { dnsAnswers, eventually } from "./ready.ts";
import { readSettings } from "./settings.ts";
import { logOf } from "./supervisor.ts";

export function parseDnsCache(text: string): number {
  if (["0", "5", "30"].includes(text)) return Number(text);
  throw new UserError(`DNS_CACHE is ${JSON.stringify(text)}, but must be 0, 5 or 30 (seconds)`, 2);
}

/** Sets how long the running cluster's CoreDNS keeps answers. A change empties the cache. */
export async function setDnsCache(seconds: number): Promise<void> {
  const settings = readSettings();
  const coredns = settings?.processes.coredns;
  if (!settings || !coredns || !isRunning(coredns))
    throw new UserError("the local cluster is not running. Start it with `make cluster`");
  const file = join(paths.cluster, "config", "Corefile");
  const wanted = corefile(settings, seconds);
  if (readFileSync(file, "utf8") === wanted) return;
  // A CoreDNS that is still starting would miss the signal.
  await dnsAnswers(settings);
  const log = (): string => readFileSync(logOf("coredns"), "utf8");
  const before = log().length;
  writeFileSync(file, wanted);
  process.kill(coredns.pid, "SIGUSR1");
  await eventually("CoreDNS has not reloaded its Corefile", settings, async () => {
    const since = log().slice(before);
    if (!since.includes("Reloading complete")) throw new Error(since || "it has logged nothing");
  });
  await dnsAnswers(settings);
}
