import type { KubeCluster } from "../cluster";
import type { StoppingKubePorts } from "../ports/stopping";
import type { Application, ApplicationPod } from "./workloads";

/**
 * A StatefulSet replaces no pod while one is not ready, not even that pod. So a restart evicts such pods one at a time,
 * and each only once: the controller may recreate it from the old template, and then another eviction would not help.
 */
export class Evictions {
  private readonly evicted = new Set<string>();
  private last: { name: string; uid: string; at: number } | undefined;

  constructor(private readonly cluster: KubeCluster) {}

  async unblock({ object, pods }: Application, outdated: ApplicationPod[]): Promise<void> {
    if (object.kind !== "StatefulSet" || this.isWaiting(pods)) return;
    const { ports, spec } = this.cluster;
    // A config may name the members' own workload, whose pods only `stopMember` may evict.
    if ([spec.name, spec.migrate?.statefulSet].includes(object.metadata.name)) return;
    const newest = object.status?.updateRevision;
    // A pod with the new files also blocks the rollout if its template was broken and has since been fixed.
    const isOld = (pod: ApplicationPod): boolean => outdated.includes(pod) || (pod.revision ?? newest) !== newest;
    // Lowest ordinal first: the controller creates no pod until those with lower ordinals are ready.
    const [next] = pods
      .filter((pod) => !pod.ready && isOld(pod) && !this.evicted.has(pod.name))
      .sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
    if (!next || (await (ports as StoppingKubePorts).kube.evict(spec.namespace, next.name, next.uid)) === "blocked")
      return;
    this.evicted.add(next.name);
    this.last = { name: next.name, uid: next.uid, at: ports.clock.monotonic() };
  }

  /** Pods may need each other to become ready, so wait only half the deadline for one that was recreated. */
  private isWaiting(pods: ApplicationPod[]): boolean {
    const { last, cluster } = this;
    if (pods.some(({ uid, isTerminating }) => isTerminating || uid === last?.uid)) return true;
    if (!last || pods.some(({ name, ready }) => name === last.name && ready)) return false;
    return cluster.ports.clock.monotonic() - last.at < (cluster.spec.rollout.stepTimeoutSeconds * 1000) / 2;
  }
}
