import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../errors.ts";
import { isRunning } from "../process-identity.ts";
import { paths } from "./clone.ts";
import { corefile, dnsServer } from "./configuration.ts";
import { dnsAnswers, eventually } from "./ready.ts";
import { fixed, readSettings, type Settings } from "./settings.ts";
import { logOf } from "./supervisor.ts";

export function parseDnsCache(text: string): number {
  if (["0", "5", "30"].includes(text)) return Number(text);
  throw new UserError(`DNS_CACHE is ${JSON.stringify(text)}, but must be 0, 5 or 30 (seconds)`, 2);
}

/** Sets how long the running cluster's CoreDNS keeps answers. A change empties the cache. */
export function setDnsCache(seconds: number): Promise<void> {
  return editCorefile((settings) => corefile(settings, seconds));
}

const ONE_NAMESPACE = "# One namespace has a cache of its own.\n";

/** Keeps answers for 30 s for the names of this namespace, instead of the one before it. Reverse lookups are not affected. */
export function setCachedNamespace(namespace: string): Promise<void> {
  if (!/^[a-z0-9-]*$/.test(namespace)) throw new UserError(`"${namespace}" is not the name of a namespace`, 2);
  return editCorefile((settings, present) => {
    const [others = ""] = present.split(ONE_NAMESPACE);
    if (!namespace) return others;
    return others + ONE_NAMESPACE + dnsServer(settings, `${namespace}.svc.${fixed.clusterDomain}:53`, 30);
  });
}

async function editCorefile(edit: (settings: Settings, present: string) => string): Promise<void> {
  const settings = readSettings();
  const coredns = settings?.processes.coredns;
  if (!settings || !coredns || !isRunning(coredns))
    throw new UserError("the local cluster is not running. Start it with `make cluster`");
  const file = join(paths.cluster, "config", "Corefile");
  const present = readFileSync(file, "utf8");
  const wanted = edit(settings, present);
  if (present === wanted) return;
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
