import type { HostsPorts, KubePorts } from ".";

/*
 * The calls that delete a member's data. The adapters have them, but the types of the ports do not, and `make lint` lets no other
 * part of the engine than `deleteData` import this file.
 */

export interface KubeDeleting {
  /** Does nothing if the claim of this name has another uid by now. */
  delete(apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: string, name: string, uid: string): Promise<void>;
}

export interface HostsDeleting {
  /** Deletes the data of these members. `keeps`: it is moved to another folder instead. */
  wipe(names: string[], keeps?: boolean): Promise<void>;
}

export type DeletingKubePorts = KubePorts & { kube: KubeDeleting };
export type DeletingHostsPorts = HostsPorts & { hosts: HostsDeleting };
