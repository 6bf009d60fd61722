import type { CertificateSpec, EtcdSpec, TlsSpec } from "../config";

/** A member's TLS stage on one plane. A member on `bridge` works with members on `plain` and on `tls`. */
export type PlaneStage = "plain" | "bridge" | "tls";

/** A member's TLS stages on both planes. */
export interface Stage {
  peer: PlaneStage;
  client: PlaneStage;
}

/**
 * The TLS settings that affect the members' pods: the names of their Secrets, and their flags. They contain no secrets.
 * An absent setting has its default.
 */
export interface MemberTls extends Partial<Pick<TlsSpec, "client" | "peer" | "minVersion" | "cipherSuites">> {
  certificates: Pick<CertificateSpec, "alias" | "secretName">[];
  /** The number of the revocation list; absent if the cluster has revoked nothing. */
  revocations?: number | undefined;
}

/** The part of the spec that determines the members' pods. */
export type MemberSpec = Omit<EtcdSpec, "tls"> & { tls?: MemberTls };

/** The settings of a pod template that are not in the spec. */
export interface MemberTemplate {
  stage: Stage;
  /** Revision of the trust bundle that the pods mount; absent on the `plain` stage. */
  trustRevision?: string | undefined;
  defaults?: PodDefaults | undefined;
}

/** Defaults of `pod` that depend on the cluster. Members that run without them get them with their next rolling restart. */
export interface PodDefaults {
  /** Whether an init container lets Kubernetes publish the address of the pod before etcd starts. */
  awaitsAddress?: boolean;
  shutdownDelaySeconds?: number;
}

export interface WorkloadOptions {
  /** Whether another template follows in the same update. The workload then has no pulumi.com annotations. */
  intermediate?: boolean;
  /** TLS settings of the running pods, if this template has no TLS: the engine needs them to connect to the members. */
  formerTls?: MemberTls;
  /** The stack that owns the cluster. It is kept in an annotation of the workload. */
  owner?: string | undefined;
}

export interface ObjectMeta {
  name: string;
  namespace?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  finalizers?: string[];
  ownerReferences?: { apiVersion: string; kind: string; name: string; uid: string; controller?: boolean }[];
  /** This field and those below are set by the API server. */
  uid?: string;
  resourceVersion?: string;
  generation?: number;
  creationTimestamp?: string;
  deletionTimestamp?: string;
}

/** A Kubernetes object as plain JSON. */
export interface KubeObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
  [field: string]: unknown;
}
