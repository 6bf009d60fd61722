import type { CodedProblem, EtcdSpec, IssuerRef } from "../../config";
import type { Journal, KubeCluster } from "../cluster";
import type { PlanStep } from "../plan";
import type { RbacPermission } from "../ports";

/** The state that the certificates of a cluster are compared with. */
export interface LeafRequest {
  /** The spec of the last update; absent if the cluster is new. */
  previous?: EtcdSpec | undefined;
  /** The final trust bundle (PEM); absent until it is known. */
  finalCas?: string | undefined;
  /** The keys whose certificates are revoked, or about to be. */
  spentKeys?: Promise<string[]> | string[] | undefined;
}

/** Finds the CA of an issuer, PEM; undefined if that is not known. */
export type LookUp<Ca extends string | undefined> = (ref: IssuerRef, cluster: KubeCluster) => Promise<Ca>;

/** The source of a cluster's certificates: everything that an update does differently for each source. */
export interface CertificateSource {
  /** Kubernetes permissions that clusters with other sources do not need. */
  permissions(spec: EtcdSpec): RbacPermission[];
  /** Problems of the source itself, found before anything changes. */
  problems(cluster: KubeCluster, previous?: EtcdSpec): Promise<CodedProblem[]>;
  /**
   * The CAs of the new certificates (PEM), the server's first; undefined if any of them is unknown. `ca` is the
   * cluster's own CA, if it exists.
   */
  cas(cluster: KubeCluster, ca: string | undefined, lookUp: LookUp<string | undefined>): Promise<string[] | undefined>;
  /** The certificate steps that are needed beyond Pulumi's own resources. */
  preview(cluster: KubeCluster, request: LeafRequest): Promise<PlanStep[]>;
  /**
   * Runs the steps from `preview`, and waits until every certificate is usable. Returns whether any certificate is new.
   */
  sync(cluster: KubeCluster, request: LeafRequest, journal: Journal): Promise<boolean>;
}
