import type { EtcdSpec } from "../../config";
import { bootstrapIn, bootstrapText, closedBootstrap, closedMembers } from "../../manifests";
import type { HostsCluster } from "../cluster";
import type { HostFacts } from "../ports";

/**
 * Whether an update has closed the bootstrap settings, possibly for a different host list. The text must match exactly,
 * because an install script adds a comment, and a user may have added a variable.
 */
export function isClosed({ bootstrap }: HostFacts): boolean {
  const data = bootstrapIn(bootstrap);
  return closedMembers(data) !== undefined && bootstrap === bootstrapText(data!);
}

/** Whether somebody has written the settings of a new member, which has not started yet. */
export function isJoining({ bootstrap, hasData }: HostFacts): boolean {
  const data = bootstrapIn(bootstrap);
  return !hasData && data?.ETCD_INITIAL_CLUSTER_STATE === "existing" && closedMembers(data) === undefined;
}

/** Whether the files of a host show that its cluster has formed. */
export function hasRun(host: HostFacts): boolean {
  return isClosed(host) || isJoining(host) || host.kept !== undefined;
}

/** Whether members may be without data because they have never started. `isKnown`: the stack's state has the cluster. */
export function isForming(facts: HostFacts[], isKnown: boolean): boolean {
  return !isKnown && !facts.some(hasRun) && facts.some(({ hasData, isForeign }) => !hasData && !isForeign);
}

/** Decides from each host's own files, so that the result never depends on whether members are running. */
export function hostsToClose(spec: EtcdSpec, facts: HostFacts[], isKnown: boolean): string[] {
  if (isForming(facts, isKnown)) return [];
  const closed = bootstrapText(closedBootstrap(spec));
  return facts.filter((host) => host.bootstrap !== closed && !isJoining(host)).map(({ name }) => name);
}

export function closeHosts({ ports, spec }: HostsCluster, facts: HostFacts[], isKnown: boolean): Promise<void> {
  return ports.hosts.writeBootstrap(hostsToClose(spec, facts, isKnown), closedBootstrap(spec));
}
