import type { HostSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import type { ApplyOptions, HostsPorts, KubePorts, LivePod, LiveWorkload, Named } from ".";

/*
 * The calls that end a member's process. The adapters have them, but the types of the ports do not, and `make lint` lets no other
 * part of the engine than `stopMember` import this file.
 */

/** `blocked`: disruption budgets do not allow it now. `gone`: this pod or process does not exist any more. */
export type Eviction = "evicted" | "blocked" | "gone";

export interface KubeStopping {
  /** Eviction API, with the pod's uid as precondition. */
  evict(namespace: string, pod: string, uid: string): Promise<Eviction>;
  /** Deletes a pod even if a PodDisruptionBudget forbids it, with the pod's uid as precondition. */
  deletePod(namespace: string, pod: string, uid: string): Promise<"deleted" | "gone">;
  /** As that of `KubePort`, for a workload with fewer replicas. */
  apply(workload: KubeObject, options?: ApplyOptions): Promise<KubeObject>;
  delete(apiVersion: string, kind: LiveWorkload["kind"], namespace: string, name: string, uid: string): Promise<void>;
}

export interface UnitRestarting {
  /** Restarts a member on its next unit, if this process of it still runs. */
  restart(cluster: Named, member: Pick<LivePod, "name" | "uid">): Promise<Eviction>;
}

export interface HostsStopping {
  /** Removes the services of these members, so that they can be started anew. */
  retire(names: string[]): Promise<void>;
  /** Stops and disables the members, and removes the installed files. Their data stays. */
  uninstall(names: string[]): Promise<void>;
  /** Uninstalls the member on a dropped machine, and moves its data to another folder. Throws if the machine does not answer. */
  release(host: Pick<HostSpec, "name">, owner: string): Promise<void>;
}

export type StoppingKubePorts = KubePorts & { kube: KubeStopping };
export type StoppingHostsPorts = HostsPorts & { members: UnitRestarting; hosts: HostsStopping };
