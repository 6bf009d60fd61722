import type { Alias, EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";

/** What an update needs wherever the members run. */
export interface PlatformPorts {
  members: MembersPort;
  certificates: CertificateStore;
  lock: LockPort;
  ledger: LedgerStore;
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

/** Why etcd has ended. */
export type ExitCause =
  /** It has no data, and was not let into the cluster. A new member ends so until its peers can resolve its name. */
  | "not-joined"
  /** Its data is gone, and the cluster knows it as a member that had some. */
  | "lost-data"
  | "log-of-3.5"
  | "v2-data"
  | "older-than-cluster"
  | "incompatible-version"
  | "full-volume"
  /** The check at its start has found a peer with other data. Either can be the damaged one. */
  | "data-differs"
  | "other";

/** Evidence from a pod or unit that a member is not merely slow, or out of reach. */
export interface StartFailure {
  kind: "image" | "memory" | "crash" | "config" | "node" | "volume";
  /** In one line, and without the member's name. */
  cause: string;
  /** Whether the process has ended several times. */
  repeats?: true;
  /** Whether etcd itself serves, and another container fails. */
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
  /** Whether it is being deleted, but its node still reports it as ready: it may still have clients. */
  stopping?: true;
  annotations: Record<string, string>;
  /** The name for which its server certificate is verified, if that is not the member's own name. */
  host?: string;
  /** Why the pod is not running, in Kubernetes' words, such as `ImagePullBackOff: ...`. For people: it may quote an old exit. */
  trouble?: string;
  /** Whether etcd's process runs now. */
  running?: true;
  /** Why etcd has ended. Absent as soon as it runs again. */
  exit?: ExitCause;
  /** It stays while a member that keeps crashing runs, and is not ready. */
  failure?: StartFailure;
  /** The objects that the pod waits for, because they do not exist. */
  missing?: { kind: "Secret" | "ConfigMap"; name: string }[];
  /** Absent on hosts, and until the pod is scheduled. */
  node?: string;
  /** Only on hosts: the free space for its data directory, in bytes. */
  freeBytes?: number;
  /**
   * Only on hosts: why a member with another unit than the package's cannot take part in a rolling restart. `expired`: so have its
   * certificates. `overwritten`: an installer has replaced the unit with one that the other members cannot work with.
   */
  stranded?: "expired" | "overwritten";
  /** Whether its first process runs, and has never been ready. */
  starting?: true;
  /** Only in a preview, after a planned restart: the annotations of the pod that still runs, and answers calls. */
  presentAnnotations?: Record<string, string>;
}

export interface SecretMaterial {
  certificate: string;
  key: string;
  ca?: string;
}

/** Which cluster is meant. */
export type Named = Pick<EtcdSpec, "name" | "namespace">;

/** Rules out an object whose number of replicas the caller has set, because a lower one stops members. */
export type Unscaled<T> = T extends { spec?: infer Spec } ? ("replicas" extends keyof Spec ? never : T) : T;

/** The members' processes: pods, or systemd services. */
export interface MembersPort {
  /** Their time, in milliseconds since 1970; undefined if they do not tell it. Throws if they cannot be reached. */
  ping(): Promise<number | undefined>;
  workload(spec: EtcdSpec): Promise<LiveWorkload | undefined>;
  /** By ordinal. */
  pods(spec: EtcdSpec): Promise<LivePod[]>;
  /** Sets what members start with from now on. None restarts because of it. */
  setTemplate<T extends KubeObject>(workload: Unscaled<T>): Promise<void>;
  /** The bootstrap settings that all members share. Absent if each has its own. */
  bootstrap?(cluster: Named): Promise<Record<string, string> | undefined>;
}

/** A leaf under its name: that of a Secret, or of a folder on every host. */
export interface LeafSecret {
  secretName: string;
  /** Name of the certificate that the Secret is for, from `certificateName`. */
  madeFor: string;
  material: SecretMaterial;
  annotations?: Record<string, string>;
}

/** The leaves and the trust bundle that members read. */
export interface CertificateStore {
  leaf(cluster: Named, name: string): Promise<SecretMaterial | undefined>;
  /** In one step: members see either the old content or the new one. `seed`: it is a placeholder. */
  writeLeaf(cluster: Named, leaf: LeafSecret, component?: "certificate" | "seed"): Promise<void>;
  /** The trust bundle, and the earlier revisions that members may still run with. */
  bundle(cluster: Named): Promise<Record<string, string> | undefined>;
  /** Takes what `renderTrustBundle` makes. */
  writeBundle(cluster: Named & Pick<EtcdSpec, "tls">, bundle: KubeObject): Promise<void>;
  /** The second copy of the bundle. Absent if each member has one. */
  bundleCopy?(cluster: Named): Promise<Record<string, string> | undefined>;
  /** The names of the leaves that these members read. Absent if all read those of the template. */
  mounted?(cluster: Named, members: string[]): Promise<[string, Alias][]>;
  /** Brings new content to these pods now. Absent if members read the files themselves. */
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
  /** `place`: where it is, for people. */
  read(cluster: Named): Promise<{ text: string | undefined; place: string }>;
  /** `inUse`: the snapshot that retention must keep. */
  write(cluster: Named, text: string, inUse: string | undefined): Promise<void>;
}
