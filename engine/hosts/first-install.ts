import { type CodedProblem, type EtcdSpec, type HostsSpec, inUrl, PEER_PORT } from "../../config";
import { bootstrapIn, closedMembers, removalCommand } from "../../manifests";
import { mismatch } from "../adoption";
import { type Cluster, refuse } from "../cluster";
import { hasWritten } from "../data";
import { type HostFacts, tolerate } from "../ports";
import { hasRun } from "./bootstrap";
import { namesOf } from "./health";

/*
 * Pulumi's state records a cluster on hosts only once it runs. Until then, only the hosts know the values of its
 * immutable keys.
 */

interface Difference {
  key: string;
  wanted: string;
  live: string;
}

/** Changing these keys would leave a second unit or a second set of files. */
const OF_FILES = ["configDir", "service"];

/**
 * Whether the hosts have a failed first install with different immutable keys, which the update then replaces. Throws
 * `Refusal` if the keys differ from the config and nothing proves that the members never accepted a write. `restores`:
 * the cluster must not start empty.
 */
export async function mustStartOver(cluster: Cluster, facts: HostFacts[], restores: boolean): Promise<boolean> {
  const { spec } = cluster;
  const withData = facts.filter(({ hasData, hasDataElsewhere }) => hasData || hasDataElsewhere);
  const isFirst = !facts.some(hasRun);
  // Members that have never started may change their names and addresses.
  const found = differences(spec, facts).filter(
    ({ key }) => withData.length > 0 || OF_FILES.includes(key) || (key === "dataDir" && !isFirst),
  );
  if (found.length === 0) return false;
  const isReplaceable = isFirst && !restores && !found.some(({ key }) => OF_FILES.includes(key));
  const unproven = isReplaceable ? await withoutProof(cluster, withData) : [];
  if (isReplaceable && unproven.length === 0) return true;
  const why = unproven.length > 0 ? `, and nothing proves that ${namesOf(unproven)} never held a write` : "";
  const problems = found.map(({ key, wanted, live }, index): CodedProblem => {
    const rule = `cannot be changed once the cluster is installed${why}`;
    const other = isFirst && index === 0 ? `. ${startOverAdvice(spec, facts)}` : "";
    return mismatch(key, wanted, rule, `Set it to what the hosts have: ${live}${other}`);
  });
  refuse(problems);
  return false;
}

function differences({ name, hosts }: EtcdSpec, facts: HostFacts[]): Difference[] {
  const { members, dataDir, configDir, service } = hosts!;
  const peers = members.map((each) => `${each.name}=${inUrl(each.address)}:${PEER_PORT}`);
  const found = new Map<string, Difference>();
  for (const [i, host] of facts.entries()) {
    const { place, bootstrap } = host;
    const keys: [key: string, wanted: string, live: string | undefined][] = [
      ["name", name, place.name],
      ["dataDir", dataDir, place.dataDir],
      ["configDir", configDir, place.configDir],
      ["service", service, place.service],
      ["hosts", members.map((each) => each.name).join(", "), closedMembers(bootstrapIn(bootstrap))?.join(", ")],
      ["hosts", peers.sort().join(", "), foundersOn(host)?.sort().join(", ")],
      [`hosts[${i}].name`, members[i]!.name, place.member],
      [`hosts[${i}].address`, members[i]!.address, place.address],
    ];
    for (const [key, wanted, live = wanted] of keys) if (live !== wanted) found.set(key, { key, wanted, live });
  }
  return [...found.values()];
}

/** The host's initial cluster, without the URL schemes. */
function foundersOn({ bootstrap }: HostFacts): string[] | undefined {
  const data = bootstrapIn(bootstrap);
  if (data?.ETCD_INITIAL_CLUSTER_STATE !== "new") return undefined;
  return data.ETCD_INITIAL_CLUSTER.split(",").map((entry) => entry.replace(/https?:\/\//, ""));
}

/** The hosts whose data is not proven to be unwritten. Only an etcd that runs on the data can prove that. */
async function withoutProof(cluster: Cluster, hosts: HostFacts[]): Promise<HostFacts[]> {
  const pods = await cluster.pods();
  const isProven = async (host: HostFacts): Promise<boolean> => {
    const pod = pods.find(({ name }) => name === host.name);
    const founders = foundersOn(host)?.length;
    const runsElsewhere = (host.place.dataDir ?? cluster.spec.hosts!.dataDir) !== cluster.spec.hosts!.dataDir;
    if (!pod || pod.ready || !founders || (runsElsewhere && host.hasData)) return false;
    return hasWritten(await cluster.publicStatus(pod).catch(tolerate("no-answer")), founders) === false;
  };
  const proven = await Promise.all(hosts.map(isProven));
  return hosts.filter((_, index) => !proven[index]);
}

/** Advice on how to remove a first install by hand. Its data stays in the data directory, under another name. */
export function startOverAdvice(spec: EtcdSpec, facts: HostFacts[]): string {
  const installed = facts.filter(({ isInstalled, hasTemplate }) => isInstalled || hasTemplate);
  const byCommand = Map.groupBy(installed, (host) => removal(spec.hosts!, host));
  const commands = [...byCommand].map(([command, hosts]) => `\`${command}\` as root on ${namesOf(hosts)}`);
  return `If this is a first install that has failed, and you want an empty cluster, run ${commands.join(", ")}, and then the update again`;
}

function removal(wanted: HostsSpec, { place }: HostFacts): string {
  const { dataDir = wanted.dataDir, configDir = wanted.configDir, service = wanted.service } = place;
  return removalCommand({ ...wanted, dataDir, configDir, service });
}
