import type { HostsPorts, KubePorts } from ".";

/*
 * Calls that delete a member's data. The adapters implement them, but the port types omit them, and `make lint` allows
 * only `deleteData` to import this file from within the engine.
 */

export interface KubeDeleting {
  /** Does nothing if the PVC with this name has a different uid. */
  delete(apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: string, name: string, uid: string): Promise<void>;
}

export interface HostsDeleting {
  /** Deletes the data of these members. With `keeps`, moves it to another directory instead. */
  wipe(names: string[], keeps?: boolean): Promise<void>;
}

export type DeletingKubePorts = KubePorts & { kube: KubeDeleting };
export type DeletingHostsPorts = HostsPorts & { hosts: HostsDeleting };
