import { type Cluster, isOnKubernetes, unshared } from "../../cluster";
import type { LivePod } from "../../ports";
import type { StoppingHostsPorts, StoppingKubePorts } from "../../ports/stopping";
import { refuseDependents } from "./dependents";
import { proveNeverFormed, proveNoVote, proveRestoring } from "./no-vote";
import { handOver, proveDrain, proveRestart } from "./quorum";
import { HEAD_START_MS, LEADS, overridesBudget, type Stop, type StopProblem } from "./reasons";

/**
 * The only function that stops members. It makes one attempt: it checks the members, and acts immediately if they prove
 * what the reason requires. Otherwise it returns the reason to wait.
 */
export async function stopMember(cluster: Cluster, stop: Stop): Promise<{ done: "stopped" | "leads" } | string> {
  await refuseDependents(cluster, stop);
  const rejection = await unshared(cluster.ports, () => prove(cluster, stop));
  if (rejection !== LEADS) return rejection ?? (await act(cluster, stop)) ?? { done: "stopped" };
  return "journal" in stop && stop.journal ? handOver(cluster, stop, stop.journal) : { done: "leads" };
}

/** For callers that retry anyway. Returns the reason to wait, or undefined if the member was told to stop. */
export async function tryStop(cluster: Cluster, stop: Stop): Promise<string | undefined> {
  const outcome = await stopMember(cluster, stop);
  if (typeof outcome === "string") return outcome;
  return outcome.done === "leads" ? "it has just become the leader" : undefined;
}

/** Retries until the step's deadline. `what` describes the wait, such as `the members to stop`. */
export function awaitStop(cluster: Cluster, what: string, stop: Stop): Promise<void> {
  return cluster.wait("ETCD_QUORUM_AT_RISK", what, async () => (await tryStop(cluster, stop)) ?? { done: undefined });
}

async function prove(cluster: Cluster, stop: Stop): Promise<StopProblem> {
  switch (stop.reason) {
    case "learner":
    case "removed":
      return proveNoVote(cluster, stop);
    case "never-formed":
      return proveNeverFormed(cluster);
    case "restore":
    case "head-start":
      return proveRestoring(cluster, stop);
    case "discard":
    case "destroy":
      return undefined;
    case "removal":
      return proveDrain(cluster, stop);
    default:
      return proveRestart(cluster, stop);
  }
}

async function act(cluster: Cluster, stop: Stop): Promise<string | undefined> {
  const { kube, hosts } = cluster.ports as StoppingKubePorts & StoppingHostsPorts;
  const { namespace, name } = cluster.spec;
  if (stop.reason === "put-back") await hosts.putBack(stop.pod.name);
  else if (stop.reason === "head-start") await kube.deletePod(namespace, stop.pod.name, stop.pod.uid);
  else if ("pod" in stop) return endProcess(cluster, stop.pod, stop.reason);
  else if ("scaled" in stop) {
    const { scaled, replicas, fieldManager } = stop;
    await kube.apply({ ...scaled, spec: { ...(scaled.spec as object), replicas } }, { fieldManager });
  } else if ("deleted" in stop) {
    const { object, kind, uid } = stop.deleted;
    await kube.delete(object.apiVersion, kind, namespace, name, uid);
  } else if ("dropped" in stop) await hosts.release(stop.dropped, stop.owner);
  else if (stop.reason === "destroy") await hosts.uninstall(stop.units);
  else await retire(cluster, stop.units, stop.ahead ?? []);
  return undefined;
}

async function retire({ ports }: Cluster, units: string[], ahead: string[]): Promise<void> {
  const { hosts, clock } = ports as StoppingHostsPorts;
  if (ahead.length === 0) return hosts.retire(units);
  const rest = units.filter((name) => !ahead.includes(name));
  await Promise.all([hosts.retire(ahead), clock.sleep(HEAD_START_MS).then(() => hosts.retire(rest))]);
}

async function endProcess(cluster: Cluster, pod: LivePod, reason: Stop["reason"]): Promise<string | undefined> {
  const { kube, members } = cluster.ports as StoppingKubePorts & StoppingHostsPorts;
  const { spec } = cluster;
  const ending = isOnKubernetes(cluster) ? kube.evict(spec.namespace, pod.name, pod.uid) : members.restart(spec, pod);
  if ((await ending) !== "blocked") return undefined;
  if (!overridesBudget(reason, pod)) return "a PodDisruptionBudget allows no disruption now";
  await kube.deletePod(spec.namespace, pod.name, pod.uid);
  return undefined;
}
