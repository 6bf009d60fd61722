import { type CodedProblem, codedProblem, type EtcdSpec, keyName } from "../../config";
import { type Cluster, DeadlineError, FatalError, type HostsCluster, lastingProblem } from "../cluster";
import { withAdvice } from "../data";
import { ANY_FAILURE, type HostFacts, type HostsPorts, isFailure, tolerate } from "../ports";
import { type Request, unused } from "../requests";
import { isForming, isJoining } from "./bootstrap";

export const GUIDE = "docs/hosts-recovery.md";

interface Seen {
  facts: HostFacts[];
  isKnown: boolean;
  /** The requests whose values cannot be used again. */
  used: Request[];
}

export function namesOf(hosts: { name: string }[]): string {
  return hosts.map(({ name }) => name).join(", ");
}

function lostHosts({ facts, isKnown }: Seen): HostFacts[] {
  if (isForming(facts, isKnown)) return [];
  return facts.filter((host) => !host.hasData && !host.isForeign && !isJoining(host));
}

export function hasLostMajority(spec: EtcdSpec, seen: Seen): boolean {
  return 2 * lostHosts(seen).length >= spec.replicas;
}

function lossLines(spec: EtcdSpec, seen: Seen): string[] {
  const lost = lostHosts(seen);
  const newValue = (kind: Request["kind"], { name }: HostFacts): string =>
    unused({ kind, value: name }, seen.used).value;
  if (!hasLostMajority(spec, seen))
    return lost.map(
      (host) =>
        `${host.name}: its data is gone, and it can join only as a new member: set ${keyName("rollout.replace")} to ${newValue("replace", host)} (${GUIDE})`,
    );
  const left = seen.facts.filter(({ hasData }) => hasData);
  const values = left.map((host) => newValue("recover", host)).join(" or ");
  return [
    `${namesOf(lost)}: no data in ${spec.hosts!.dataDir}, so the cluster has no quorum. The data is on ${namesOf(left)}: if no disk comes back, set ${keyName("rollout.recover")} to ${values} (${GUIDE})`,
  ];
}

/** `hasRun`: whether the stack's state has the cluster. */
export async function assertHostsAnswer({ members }: HostsPorts, hasRun: boolean): Promise<void> {
  await members.ping().catch((error: Error) => {
    if (hasRun && isFailure(error, "no-answer"))
      error.message += `\nIf a machine is gone for good, remove it from ${keyName("hosts")}, or give its host another address and name it in ${keyName("rollout.replace")} (${GUIDE})`;
    throw error;
  });
}

/** Fails immediately if data is lost, because waiting would not bring it back. */
export function assertData(spec: EtcdSpec, seen: Seen): void {
  const lines = lossLines(spec, seen);
  if (lines.length > 0) throw new FatalError("ETCD_HOST_DATA_LOST", lines.join("\n"));
}

/** Adds lost data as the cause of a timeout. Most waits cannot distinguish a member without data from a slow one. */
export async function blameLostData({ ports, spec }: HostsCluster, seen: Seen, error: Error): Promise<never> {
  if (error instanceof DeadlineError) {
    const facts = (await ports.hosts.survey().catch(tolerate(...ANY_FAILURE))) ?? [];
    const lines = lossLines(spec, { ...seen, facts });
    if (lines.length > 0) error.failureCode = "ETCD_HOST_DATA_LOST";
    error.message = [error.message, ...lines].join("\n");
  }
  throw error;
}

/** A line for each member that has no data, or is down for more than a few seconds. */
export async function memberTroubles(cluster: Cluster, seen: Seen): Promise<string[]> {
  const { spec, ports } = cluster;
  // Do not list the remaining members, which are not at fault.
  if (hasLostMajority(spec, seen)) return lossLines(spec, seen);
  const lost = lostHosts(seen).map(({ name }) => name);
  const down = await lastingProblem(ports.clock, async () => {
    const pods = (await cluster.pods()).filter(({ name, ready }) => !ready && !lost.includes(name));
    return pods.length > 0 ? pods : undefined;
  });
  const lines = (down ?? []).map((pod) => {
    const hasAdvice = pod.exit === "full-volume" || pod.exit === "data-differs";
    return `${pod.name}: is down (${hasAdvice ? withAdvice(cluster, pod) : (pod.trouble ?? "it runs, but does not serve")})`;
  });
  return [...lossLines(spec, seen), ...lines];
}

/** The user must decide which of two clusters has the right data, because the larger one may be the empty one. */
export async function splitProblems(cluster: Cluster, facts: HostFacts[]): Promise<CodedProblem[]> {
  const known = facts.filter(({ clusterId }) => clusterId !== undefined);
  if (new Set(known.map(({ clusterId }) => clusterId)).size < 2) return [];
  const pods = await cluster.pods();
  const parts = known.map(async ({ name, clusterId }) => {
    const pod = pods.find((each) => each.name === name);
    const { revision = "unknown" } = (pod && (await cluster.publicStatus(pod).catch(tolerate("no-answer")))) ?? {};
    return `${name} has the cluster ID ${clusterId} (revision ${revision})`;
  });
  const rule = `the members belong to different clusters: ${(await Promise.all(parts)).join(", ")}`;
  return [
    codedProblem("ETCD_TWO_CLUSTERS", "hosts", undefined, rule, "Stop the clients, and decide which cluster to keep"),
  ];
}
