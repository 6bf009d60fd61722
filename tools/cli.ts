import { parseDnsCache, setCachedNamespace, setDnsCache } from "./cluster/dns-cache.ts";
import { down } from "./cluster/down.ts";
import { parseProxySync, setProxySync } from "./cluster/proxy-sync.ts";
import { type ClusterOptions, up } from "./cluster/up.ts";
import { environment, givenKubeconfig, runningCluster } from "./environment.ts";
import { runMain, UserError } from "./errors.ts";
import { nodeImage } from "./node-image.ts";
import { ensureTools, fetchAll, pulumiTools } from "./tools.ts";

const usage = `usage: cli.ts COMMAND

  cluster up      start the local cluster of this clone, unless it is running
  cluster petsets the same, and let it run PetSets
  cluster zones   the same, with three nodes in three zones
  cluster vault   the same, with Vault in dev mode
  cluster down    stop the local cluster and remove all its files
  cluster env     print the environment variables for the local cluster
  dns-cache N     let the DNS of the running cluster keep answers for 0, 5 or 30 seconds
  dns-stale [NS]  let it keep those of one namespace for 30 seconds, or end that
  proxy-sync N    let its kube-proxy wait 1 or 10 seconds between two changes of its rules
  fetch FOLDER    fetch the sources of all tools, without building them`;

async function main(command: string, argument = ""): Promise<void> {
  if (command === "fetch" && argument) return fetchAll(argument);
  if (command === "dns-cache") return setDnsCache(parseDnsCache(argument));
  if (command === "dns-stale") return setCachedNamespace(argument);
  if (command === "proxy-sync") return setProxySync(parseProxySync(argument));
  const run =
    command === "cluster" &&
    {
      up: upForShell,
      petsets: () => upForShell({ petSets: true }),
      zones: () => upForShell({ zones: true }),
      vault: () => upForShell({ vault: true }),
      down,
      env: printEnvironment,
    }[argument];
  if (!run) throw new UserError(usage, 2);
  await run();
}

/** Whoever starts a cluster by hand goes on with Pulumi, and perhaps with the tutorial. */
async function upForShell(options: ClusterOptions = {}): Promise<void> {
  await up({ ...options, images: [nodeImage()] });
  await ensureTools(pulumiTools);
}

async function printEnvironment(): Promise<void> {
  if (!givenKubeconfig() && !runningCluster())
    throw new UserError("the local cluster is not running. Start it with `make cluster`");
  for (const [name, value] of Object.entries(await environment())) process.stdout.write(`${name}=${value}\n`);
}

await runMain(() => main(process.argv[2] ?? "", process.argv[3]));
