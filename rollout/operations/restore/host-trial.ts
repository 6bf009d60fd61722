import { mostData, type RuleAndFix } from "../../../config";
import type { TrialSource } from "../../../manifests";
import { FatalError, type HostsCluster, timeFor, untilAnswered } from "../../cluster";
import { claimNames } from "../../data";
import { type HostTrial, tolerate } from "../../ports";
import type { Trial, TrialTask } from "./site";
import { errorOf, meetTrial, NOT_STARTED, trialClient } from "./trial";

/** The copy of a trial whose result is not kept. */
export const SCRATCH = "trial";

/** So many of the newest snapshots of each host are named if one is not found. */
const NAMED = 3;

/** The first host that has a snapshot, or why none is found. */
export async function findSnapshot(
  { ports, spec }: HostsCluster,
  snapshot: string,
): Promise<{ host?: string; lack?: RuleAndFix }> {
  const directory = spec.backup?.directory;
  const all = Object.entries(directory === undefined ? {} : await ports.snapshots.list(directory));
  const [host] = all.find(([, names]) => names.includes(snapshot)) ?? [];
  if (host !== undefined) return { host };
  const newest = all.flatMap(([name, names]) =>
    names.length > 0 ? [`${names.sort().slice(-NAMED).reverse().join(", ")} on ${name}`] : [],
  );
  const others = newest.length > 0 ? `, or name another one: ${newest.join("; ")}` : "";
  return { lack: { rule: `no host has this snapshot in ${directory}`, fix: `Copy it there on one host${others}` } };
}

async function placeOf(cluster: HostsCluster, from: TrialSource): Promise<Pick<HostTrial, "host" | "from">> {
  const { ports, spec } = cluster;
  if ("snapshot" in from) {
    const { host, lack } = await findSnapshot(cluster, from.snapshot);
    if (lack) throw new FatalError("ETCD_RESTORE_FAILED", `${from.snapshot}: ${lack.rule}. ${lack.fix}`);
    return { host: host!, from: { snapshot: `${spec.backup!.directory}/${from.snapshot}` } };
  }
  const own = spec.hosts!.members[claimNames(spec).indexOf(from.claim)];
  if (own) return { host: own.name, from: undefined };
  const holder = (await ports.hosts.survey()).find(({ copies }) => copies.includes(from.claim));
  if (!holder) throw new FatalError("ETCD_RESTORE_FAILED", `no host has the copy ${from.claim} any more`);
  return { host: holder.name, from: { copy: from.claim } };
}

/** The trial runs on the host that has the data. */
export async function startHostTrial(cluster: HostsCluster, { from, into = SCRATCH }: TrialTask): Promise<Trial> {
  const { ports, spec } = cluster;
  const { host, ...source } = await cluster.retry("the data to be found", () => placeOf(cluster, from));
  const client = await trialClient(cluster);
  const restoring = ports.snapshots.startTrial({ host, ...source, into, clientCa: client.ca });
  const rejection = await untilAnswered(cluster, restoring, "the test restore");
  if (rejection) throw errorOf({ container: "restore", ...rejection }, spec);
  const look = async (): Promise<{ done: Trial } | string> => {
    // This also renews the Lease.
    const exit = await ports.snapshots.trialExit(host);
    if (exit) throw errorOf({ container: "etcd", ...exit }, spec);
    const trial = await meetTrial(cluster, ports.snapshots.trialPod(host), client).catch(tolerate("no-answer"));
    return trial ? { done: { ...trial, host } } : NOT_STARTED;
  };
  const work = async () => ({ doing: "the test restore reads its database", longestMs: timeFor(mostData(spec)) });
  return cluster.wait("ETCD_RESTORE_FAILED", "the test restore", look, { work });
}
