import type { KubeObject } from "../../../manifests";
import type { HostsCluster, KubeCluster } from "../../cluster";
import type { KubePorts, Named } from "../../ports";
import type { Pvc } from "../claim";

/** What is to be deleted, and why. The reason decides what must be proven first. */
export type Deletion = OfClaims | OfBackupClaim | OnHosts;

/** The config has asked to replace the member, or to replace the data of all members. */
type Asked = "replacement" | "restore";

export interface OfClaims {
  /**
   * `never-written`: of a first install that has not formed. `copy`: of a first restore or migration whose member has not served.
   * `scratch`: the update has made it for a test restore, or to try a StorageClass.
   */
  reason: Asked | "never-written" | "copy" | "scratch";
  cluster: KubeCluster;
  /** As the caller has read them. A later claim of the same name stays. */
  claims: (KubeObject & Pvc)[];
}

/** The claim for snapshots, if it has never had a volume. */
export interface OfBackupClaim extends Pick<OfClaims, "claims"> {
  reason: "unbound-backup";
  cluster: { ports: KubePorts; spec: Named };
}

export interface OnHosts {
  /** `set-aside`: nobody has asked for it, so the data only moves to another folder. */
  reason: Asked | "set-aside";
  cluster: HostsCluster;
  hosts: string[];
}
