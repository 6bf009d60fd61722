import { execFile } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Machine } from "../../systemd/machine";
import type { Cluster } from "./cluster";
import type { Knock } from "./knock.mts";
import { addressesOf, LOOPBACK } from "./network";

/** What happens to each client at each address, and which ports are open. The keys are like `node1 at 127.0.0.1: app`. */
export type Access = Record<string, string>;

const PLAINTEXT = "no TLS";
const METRICS = "metrics port";

export async function accessOf(cluster: Cluster): Promise<Access> {
  const access: Access = {};
  for (const machine of cluster.machines) {
    const { main, second, hidden, dns } = addressesOf(machine);
    const at = (address: string, name = address) =>
      Object.entries(knocksAt(cluster, address, name)).map(
        ([who, each]) => [`${machine.name} at ${name}: ${who}`, each] as const,
      );
    const remote = [...at(main), ...at(second), ...(cluster.installation.usesDns ? at(main, dns) : [])];
    const local = [...at(hidden), ...at(LOOPBACK)];
    Object.assign(access, await knock(remote), await knock(local, machine));
  }
  return access;
}

function knocksAt(cluster: Cluster, address: string, name: string): Record<string, Knock> {
  const read = { address, port: 2379, call: "Range" } as const;
  return {
    [PLAINTEXT]: read,
    "no certificate": { ...read, tls: filesOf(cluster, name) },
    ...Object.fromEntries(cluster.leaves.map((leaf) => [leaf, { ...read, tls: filesOf(cluster, name, leaf) }])),
    "peer port": { address, port: 2380 },
    [METRICS]: { address, port: 2381 },
  };
}

function filesOf({ pki }: Cluster, name: string, leaf?: string): Knock["tls"] {
  return { name, ca: pki.path("ca"), ...(leaf && { cert: pki.path(leaf), key: pki.path(`${leaf}-key`) }) };
}

/** `before`, with the listeners on loopback that every adoption adds. */
export function accessAfterAdoption({ machines, installation }: Cluster, before: Access): Access {
  const after = { ...before };
  for (const { name, address } of machines) {
    const [local, main] = [`${name} at ${LOOPBACK}: `, `${name} at ${address}: `];
    after[local + METRICS] = "open";
    for (const key of Object.keys(before).filter((each) => each.startsWith(local) && !each.endsWith(" port"))) {
      const client = key.slice(local.length);
      const hasSchemeOfOthers = (client === PLAINTEXT) === (installation.tls === undefined);
      if (hasSchemeOfOthers) after[key] = before[main + client]!;
    }
  }
  return after;
}

/** As Patroni does, it asks for the members' client URLs and writes through each. Returns what has failed. */
export async function follow(cluster: Cluster): Promise<string[]> {
  const list = JSON.parse(await cluster.etcdctl(0, cluster.files, "member", "list", "--write-out=json"));
  const urls: string[] = list.members.flatMap((member) => member.clientURLs ?? []);
  if (urls.length < cluster.machines.length) return [`the member list has only ${urls}`];
  const names = cluster.machines.map(addressesOf).flatMap(
    (each) =>
      [
        [each.dns, each.main],
        [each.hiddenDns, each.hidden],
      ] as const,
  );
  const writes = urls.map((url) => {
    const { hostname, port, protocol } = new URL(url);
    const address = new Map(names).get(hostname) ?? hostname;
    const tls = protocol === "https:" ? filesOf(cluster, hostname, "app") : undefined;
    return [url, { address, port: Number(port), call: "Put", tls }] as const;
  });
  const results = Object.entries(await knock(writes));
  return results.filter(([, result]) => result !== "admitted").map((each) => each.join(": "));
}

/** Knocks from the network of the tests, or from that of a machine. */
async function knock(knocks: (readonly [string, Knock])[], from?: Machine): Promise<Access> {
  const node = [process.execPath, "--no-warnings", join(__dirname, "knock.mts")];
  const [program, ...args] = [...(from ? ["nsenter", `--net=${networkOf(from)}`] : []), ...node];
  const input = JSON.stringify(knocks.map(([, each]) => each));
  const results = JSON.parse((await promisify(execFile)(program!, [...args, input], { timeout: 60_000 })).stdout);
  return Object.fromEntries(knocks.map(([label], index) => [label, results[index]]));
}

/** A path to the machine's network namespace, through its process 1, which outlives the others. */
function networkOf(machine: Machine): string {
  const network = machine.inside("readlink /proc/1/ns/net").trim();
  const isFirst = (pid: string) => {
    try {
      if (readlinkSync(`/proc/${pid}/ns/net`) !== network) return false;
      return /^NSpid:.*\s1$/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
    } catch {
      // It has ended, or is no process.
      return false;
    }
  };
  return `/proc/${readdirSync("/proc").find(isFirst)}/ns/net`;
}
