import type { Alias, EtcdSpec } from "../../config";
import type { KubeObject, ListFiles } from "../../manifests";

/** The ports that an update needs on every platform. */
export interface PlatformPorts {
  members: MembersPort;
  certificates: CertificateStore;
  lock: LockPort;
  ledger: LedgerStore;
  revocations: RevocationStore;
}

/** The workload object, as the API server returns it. */
export interface LiveWorkload {
  kind: "StatefulSet" | "PetSet" | "HostSet";
  uid: string;
  generation: number;
  observedGeneration: number;
  replicas: number;
  updateRevision: string;
  annotations: Record<string, string>;
  /** Annotations of the pod template, such as stage, trust revision and template hash. */
  templateAnnotations: Record<string, string>;
  /** The whole object, for comparisons of flags, volumes and mounts. */
  object: KubeObject;
  /** Only with GitOps: the object as it was rendered, before the user's patches. */
  declared?: KubeObject | undefined;
}

/** Why etcd exited. */
export type ExitCause =
  /** The member has no data, and could not join. A new member exits like this until its peers can resolve its name. */
  | "not-joined"
  /** The member's data is gone, but the cluster knows that it had data. */
  | "lost-data"
  | "log-of-3.5"
  | "v2-data"
  | "older-than-cluster"
  | "incompatible-version"
  | "full-volume"
  /** The initial corruption check found a peer with different data. Either member may be the damaged one. */
  | "data-differs"
  | "other";

/** Evidence from a pod or unit that a member is failing, rather than just slow or unreachable. */
export interface StartFailure {
  kind: "image" | "memory" | "crash" | "config" | "node" | "volume";
  /** One line, without the member's name. */
  cause: string;
  /** Whether the process has exited several times. */
  repeats?: true;
  /** Whether etcd itself is serving and another container is failing. */
  isSidecar?: true;
}

export interface LivePod {
  name: string;
  uid: string;
  ordinal: number;
  revision: string;
  ready: boolean;
  /** In milliseconds since 1970. Absent on hosts, whose members keep their addresses. */
  createdAt?: number | undefined;
  /** Whether the pod is being deleted. */
  terminating: boolean;
  /** Whether the pod is being deleted, but its node still reports it as ready, so it may still have clients. */
  stopping?: true;
  annotations: Record<string, string>;
  /** etcd's flags, by name. Absent on hosts if somebody else wrote the unit. */
  flags?: Record<string, string> | undefined;
  /** The name to verify the server certificate against, if that is not the member's own name. */
  host?: string;
  /**
   * Why the pod is not running, as Kubernetes reports it, such as `ImagePullBackOff: ...`. Only for display, because it
   * may quote an old exit.
   */
  trouble?: string;
  /** Whether the etcd process is currently running. */
  running?: true;
  /** Why etcd exited. Absent as soon as it runs again. */
  exit?: ExitCause;
  /** Remains set while a crash-looping member is running but not ready. */
  failure?: StartFailure;
  /** The missing objects that the pod is waiting for. */
  missing?: { kind: "Secret" | "ConfigMap"; name: string }[];
  /** Absent on hosts, and until the pod is scheduled. */
  node?: string;
  /** Only on hosts: the free space for its data directory, in bytes. */
  freeBytes?: number;
  /**
   * Only on hosts: why a member whose unit was not written by this package cannot take part in a rolling restart.
   * `expired`: its certificates have expired. `overwritten`: an installer replaced the unit with one that the other
   * members cannot work with.
   */
  stranded?: "expired" | "overwritten";
  /** Only on hosts, before an adoption: the CAs that the client port trusts, PEM. The peer port may trust others. */
  clientCas?: string;
  /** Only on hosts: whether the host can put back the unit that the member had before. */
  hasPrevious?: true;
  /** Only on hosts, until the member's adoption is final. `crashed`: systemd has had to restart it since. */
  adoption?: "watched" | "crashed";
  /** Whether the member's first process is running and has never been ready. */
  starting?: true;
  /** Only in a preview, after a planned restart: the annotations of the pod that is still running and answers calls. */
  currentAnnotations?: Record<string, string>;
}

export interface SecretMaterial {
  certificate: string;
  key: string;
  ca?: string;
}

/** Identifies a cluster. */
export type Named = Pick<EtcdSpec, "name" | "namespace">;

/** Rejects an object that sets `replicas`, because a lower number would stop members. */
export type Unscaled<T> = T extends { spec?: infer Spec } ? ("replicas" extends keyof Spec ? never : T) : T;

/** The members' processes: pods, or systemd services. */
export interface MembersPort {
  /** The platform's time, in milliseconds since 1970, or undefined if it reports none. Throws if it is unreachable. */
  ping(): Promise<number | undefined>;
  workload(spec: EtcdSpec): Promise<LiveWorkload | undefined>;
  /** By ordinal. */
  pods(spec: EtcdSpec): Promise<LivePod[]>;
  /** Sets the template that members use from their next start. Restarts no member. */
  setTemplate<T extends KubeObject>(workload: Unscaled<T>): Promise<void>;
  /** The bootstrap settings that all members share. Absent if each has its own. */
  bootstrap?(cluster: Named): Promise<Record<string, string> | undefined>;
}

/** A certificate, with the name of the Secret, or of the directory on every host, that stores it. */
export interface LeafSecret {
  secretName: string;
  /** Name of the certificate that the Secret is for, from `certificateName`. */
  madeFor: string;
  material: SecretMaterial;
  annotations?: Record<string, string>;
}

/** The certificates and the trust bundle that members read. */
export interface CertificateStore {
  leaf(cluster: Named, name: string): Promise<SecretMaterial | undefined>;
  /** Atomic: members see either the old content or the new. `seed` marks the certificate as a placeholder. */
  writeLeaf(cluster: Named, leaf: LeafSecret, component?: "certificate" | "seed"): Promise<void>;
  /** The trust bundle, and the previous revisions that members may still be running with. */
  bundle(cluster: Named): Promise<Record<string, string> | undefined>;
  /** Takes the result of `renderTrustBundle`. */
  writeBundle(cluster: Named & Pick<EtcdSpec, "tls">, bundle: KubeObject): Promise<void>;
  /** The backup copy of the bundle. Absent if each member has its own copy. */
  bundleCopy?(cluster: Named): Promise<Record<string, string> | undefined>;
  /** The names of the certificates that these members read. Absent if all members read the ones in the template. */
  mounted?(cluster: Named, members: string[]): Promise<[string, Alias][]>;
  /** Makes these pods pick up new content immediately. Absent if members read the files directly. */
  refresh?(cluster: Named, pods: string[], time: string): Promise<void>;
}

/** The Lease. A write fails with a conflict if somebody else has written since the read. */
export interface LockPort {
  read(cluster: Named): Promise<KubeObject | undefined>;
  create(lease: KubeObject): Promise<KubeObject>;
  replace(lease: KubeObject): Promise<KubeObject>;
}

/** The text of the ledger. */
export interface LedgerStore {
  /** `place`: a human-readable description of where the ledger is stored. */
  read(cluster: Named): Promise<{ text: string | undefined; place: string }>;
  /** `inUse`: the snapshot that retention must keep. */
  write(cluster: Named, text: string, inUse: string | undefined): Promise<void>;
}

/** The record of the clients' certificates, and the revocation list that members read. */
export interface RevocationStore {
  /** `place`: a human-readable description of where the record is stored. */
  read(cluster: Named): Promise<{ text: string | undefined; place: string }>;
  write(cluster: Named, text: string): Promise<void>;
  /** Each copy of the list: one for all members, or one on every host. */
  lists(cluster: Named): Promise<(ListFiles | undefined)[]>;
  /** Atomic: members see either the old list or the new. */
  writeList(cluster: Named, files: ListFiles): Promise<void>;
}
