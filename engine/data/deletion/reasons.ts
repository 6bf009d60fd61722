import type { KubeObject } from "../../../manifests";
import type { HostsCluster, KubeCluster } from "../../cluster";
import type { KubePorts, Named } from "../../ports";
import type { Pvc } from "../claim";

/** What is to be deleted, and why. The reason decides what must be proven first. */
export type Deletion = OfClaims | OfBackupClaim | OnHosts;

/** The config has requested the replacement of a member, or of all members' data. */
type Asked = "replacement" | "restore";

export interface OfClaims {
  /**
   * `never-written`: the PVCs of a first install that never formed a cluster.
   * `copy`: the PVCs of a first restore or migration whose member has not served.
   * `blank`: PVCs of a recreated workload, on which no data was found after its members stopped.
   * `scratch`: PVCs that the update created for a test restore, or to test a StorageClass.
   */
  reason: Asked | "never-written" | "copy" | "blank" | "scratch";
  cluster: KubeCluster;
  /** The PVCs as the caller read them. A newer PVC with the same name is not deleted. */
  claims: (KubeObject & Pvc)[];
  /** For `blank`: the stamp of the stopped workload when the PVCs were read. */
  readAt?: string;
}

/** The snapshot PVC, if it has never been bound. */
export interface OfBackupClaim extends Pick<OfClaims, "claims"> {
  reason: "unbound-backup";
  cluster: { ports: KubePorts; spec: Named };
}

export interface OnHosts {
  /** `set-aside`: nobody has requested a deletion, so the data is only moved to another directory. */
  reason: Asked | "set-aside";
  cluster: HostsCluster;
  hosts: string[];
}
