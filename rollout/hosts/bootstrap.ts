import type { EtcdSpec } from "../../config";
import { bootstrapFile, bootstrapIn, closedBootstrap } from "../../manifests";
import type { PlanStep } from "../cluster";
import type { HostFacts, HostsPort } from "../ports";

export const CLOSE_STEP: PlanStep = {
  kind: "close-bootstrap",
  effect: "none",
  text: "bootstrap: members without data can no longer join",
};

/** Whether an update has closed it. An install script adds a comment, and a person may have added a variable. */
export function isClosed(spec: EtcdSpec, { bootstrap }: HostFacts): boolean {
  return bootstrap === bootstrapFile(spec.hosts!, closedBootstrap(spec)).content;
}

/** Whether somebody has written the settings of a new member, which has not started yet. */
export function isJoining(spec: EtcdSpec, { bootstrap, hasData }: HostFacts): boolean {
  const { ETCD_INITIAL_CLUSTER: list, ETCD_INITIAL_CLUSTER_STATE: state } = bootstrapIn(bootstrap) ?? {};
  return !hasData && state === "existing" && list !== closedBootstrap(spec).ETCD_INITIAL_CLUSTER;
}

/** Whether members may be without data because they have never started. `isKnown`: the stack's state has the cluster. */
export function isForming(spec: EtcdSpec, facts: HostFacts[], isKnown: boolean): boolean {
  const hasRun = (host: HostFacts): boolean => isClosed(spec, host) || isJoining(spec, host) || host.kept !== undefined;
  return !isKnown && !facts.some(hasRun) && facts.some(({ hasData, isForeign }) => !hasData && !isForeign);
}

/** Each host is judged by its own files, so that the answer never depends on whether members run. */
export function hostsToClose(spec: EtcdSpec, facts: HostFacts[], isKnown: boolean): string[] {
  if (isForming(spec, facts, isKnown)) return [];
  return facts.filter((host) => !isClosed(spec, host) && !isJoining(spec, host)).map(({ name }) => name);
}

export function closeHosts(hosts: HostsPort, spec: EtcdSpec, names: string[]): Promise<void> {
  return hosts.writeBootstrap(names, closedBootstrap(spec));
}
