import type { EtcdSpec } from "../../config";
import { bootstrapIn, bootstrapText, closedBootstrap, closedMembers } from "../../manifests";
import type { HostFacts, HostsPort } from "../ports";

/**
 * Whether an update has closed it, perhaps for another list of hosts. An install script adds a comment, and a person may have
 * added a variable.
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

/** Each host is judged by its own files, so that the answer never depends on whether members run. */
export function hostsToClose(spec: EtcdSpec, facts: HostFacts[], isKnown: boolean): string[] {
  if (isForming(facts, isKnown)) return [];
  const closed = bootstrapText(closedBootstrap(spec));
  return facts.filter((host) => host.bootstrap !== closed && !isJoining(host)).map(({ name }) => name);
}

export function closeHosts(hosts: HostsPort, spec: EtcdSpec, names: string[]): Promise<void> {
  return hosts.writeBootstrap(names, closedBootstrap(spec));
}
