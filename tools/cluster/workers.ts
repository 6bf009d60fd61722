import { join } from "node:path";
import { debianFolder } from "../debian.ts";
import { UserError } from "../errors.ts";
import { binary } from "../go-tools.ts";
import { identify, type ProcessIdentity } from "../process-identity.ts";
import { paths } from "./clone.ts";
import * as components from "./components.ts";
import { writeConfiguration } from "./configuration.ts";
import { importImages } from "./import-images.ts";
import { asSeenInside } from "./inside.ts";
import { enter, insideEnvironment, NAMESPACES, runInside, waitForMounts } from "./keeper.ts";
import { ip } from "./network.ts";
import { childOf, startDetached } from "./process.ts";
import { nodeReady } from "./ready.ts";
import type { Node, Settings, Worker } from "./settings.ts";
import { logOf, start } from "./supervisor.ts";
import { writeWorkerKeys } from "./worker-keys.ts";

/** Makes the namespaces, link and files of a further node. Before any pod runs: they would keep its mounts. */
export async function makeWorker(settings: Settings, cluster: ProcessIdentity, number: number): Promise<Worker> {
  const name = `node-${number}`;
  const node: Node = {
    name,
    zone: `zone-${number}`,
    address: `10.214.${number}.2`,
    podSubnet: `10.244.${number}.0/24`,
    images: {},
  };
  const folder = join(paths.cluster, "nodes", name);
  writeConfiguration(settings, node, join(folder, "config"));
  await writeWorkerKeys(node, join(folder, "pki"));
  const setup = [
    "sh",
    join(import.meta.dirname, "worker.sh"),
    asSeenInside(folder),
    asSeenInside(binary("pause")),
    name,
  ];
  const args = [...enter(cluster), "unshare", ...NAMESPACES, ...setup];
  const nsenter = startDetached("nsenter", args, logOf(name), insideEnvironment());
  const keeper = identify(await childOf(await childOf(nsenter)));
  if (!keeper) throw new UserError(`the first process of ${name} ended immediately: see ${logOf(name)}`);
  await waitForMounts(keeper);
  const worker = { ...node, gateway: `10.214.${number}.1`, keeper };
  await link(cluster, worker);
  return worker;
}

async function link(cluster: ProcessIdentity, { name, address, gateway, podSubnet, keeper }: Worker): Promise<void> {
  // From outside, because only there both keepers have these process IDs.
  await ip([
    "link",
    "add",
    name,
    "netns",
    String(cluster.pid),
    "type",
    "veth",
    "peer",
    "name",
    "uplink",
    "netns",
    String(keeper.pid),
  ]);
  const near = [
    `ip address add ${gateway}/30 dev ${name}`,
    `ip link set ${name} up`,
    `ip route add ${podSubnet} via ${address}`,
  ];
  const far = [
    "ip link set lo up",
    `ip address add ${address}/30 dev uplink`,
    "ip link set uplink up",
    `ip route add default via ${gateway}`,
    // As on the first node, the address of a previous pod gives no answer.
    `ip route add blackhole ${podSubnet}`,
    "echo 1 > /proc/sys/net/ipv4/ip_forward",
  ];
  await runInside(cluster, "sh", ["-euc", near.join("\n")]);
  await runInside(keeper, "sh", ["-euc", far.join("\n")]);
}

/** Starts what does not run on a further node, and waits until it is Ready. */
export async function startWorker(settings: Settings, worker: Worker): Promise<void> {
  const run = (...list: components.Component[]): Promise<void> =>
    start(
      settings,
      worker.keeper,
      list.map((each) => ({ ...each, name: `${worker.name}-${each.name}` })),
    );
  await run(components.containerd(debianFolder()));
  await importImages(settings, worker.keeper, worker);
  await run(...components.node(worker));
  await nodeReady(settings, worker);
}
