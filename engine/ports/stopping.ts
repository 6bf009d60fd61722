import type { HostSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import type { ApplyOptions, HostsPorts, KubePorts, LivePod, LiveWorkload, Named } from ".";

/*
 * Calls that stop a member's process. The adapters implement them, but the port types omit them, and `make lint` allows
 * only `stopMember` to import this file from within the engine.
 */

/** `blocked`: a disruption budget currently forbids the eviction. `gone`: this pod or process no longer exists. */
export type Eviction = "evicted" | "blocked" | "gone";

export interface KubeStopping {
  /** Eviction API, with the pod's uid as precondition. */
  evict(namespace: string, pod: string, uid: string): Promise<Eviction>;
  /** Deletes a pod even if a PodDisruptionBudget forbids it, with the pod's uid as precondition. */
  deletePod(namespace: string, pod: string, uid: string): Promise<"deleted" | "gone">;
  /** Like `KubePort.apply`, but accepts a workload with fewer replicas. */
  apply(workload: KubeObject, options?: ApplyOptions): Promise<KubeObject>;
  delete(apiVersion: string, kind: LiveWorkload["kind"], namespace: string, name: string, uid: string): Promise<void>;
}

export interface UnitRestarting {
  /** Restarts a member with its next unit, if the process identified by `uid` is still running. */
  restart(cluster: Named, member: Pick<LivePod, "name" | "uid">): Promise<Eviction>;
}

export interface HostsStopping {
  /** Restarts a member with the unit, drop-ins, owners and modes from before its last restart, if the host has kept them. */
  putBack(name: string): Promise<void>;
  /** Removes the services of these members, so that they can be started from scratch. */
  retire(names: string[]): Promise<void>;
  /** Stops and disables the members, and removes the installed files. Their data stays. */
  uninstall(names: string[]): Promise<void>;
  /**
   * Uninstalls the member on a host that was removed from the config, and moves its data to another directory. Throws
   * if the host does not respond.
   */
  release(host: Pick<HostSpec, "name">, owner: string): Promise<void>;
}

export type StoppingKubePorts = KubePorts & { kube: KubeStopping };
export type StoppingHostsPorts = HostsPorts & { members: UnitRestarting; hosts: HostsStopping };
