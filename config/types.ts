import type { CheckName } from "./check-names";
import type { JwtSpec } from "./jwt";
import type { HostsSpec } from "./types-hosts";
import type { AddedMetadata, TlsSpec } from "./types-tls";

export type { HostAccess, HostSpec, HostsAccess, HostsSpec, SshAccess } from "./types-hosts";
export type * from "./types-tls";

/**
 * The spec: the user's config, validated and with every default filled in.
 *
 * Plain JSON without Outputs and secrets, so that it can be stored in the Pulumi state, hashed, and compared field by
 * field.
 */
export interface EtcdSpec {
  /** The set of defaults that the other fields already have. Absent: the first. */
  defaults?: 2;
  /** Name of the cluster, its workload and its client Service. DNS label, at most 52 characters. */
  name: string;
  namespace: string;
  /** Whether the program creates the namespace. If not, the namespace must exist. */
  createNamespace: boolean;
  /** Number of members. Cannot be changed once the cluster runs. */
  replicas: number;
  /** etcd version, such as `3.7.3`. Decides which flags are valid, and from which versions an update is possible. */
  version: string;
  image: string;
  imagePullPolicy: "IfNotPresent" | "Always" | "Never";
  workload: WorkloadSpec;
  storage: StorageSpec;
  /** Absent: no additions to the members' PersistentVolumeClaims. */
  claims?: ClaimsSpec;
  /** Added to every object. */
  commonMetadata?: AddedMetadata;
  /** What the claim template of a live workload has in the place of `commonMetadata`. Only the engine sets it, and never stores it. */
  claimTemplate?: AddedMetadata;
  resources: ResourcesSpec;
  /** Absent: no additions to the members' pods. */
  pod?: PodSpec;
  /** Absent: Services of type ClusterIP without additions, and none for single members. */
  service?: ServiceSpec;
  /** Absent: no NetworkPolicy. */
  networkPolicy?: NetworkPolicySpec;
  monitoring?: MonitoringSpec;
  /** Absent: no snapshots are taken. */
  backup?: BackupSpec;
  /** DNS domain of the Kubernetes cluster, such as `cluster.local`. */
  clusterDomain: string;
  /** Absent: etcd's defaults. */
  settings?: SettingsSpec;
  /** Additional etcd flags, without the leading dashes: `{ "max-learners": "2" }`. */
  extraArgs: Record<string, string>;
  extraEnv: { name: string; value: string }[];
  /** Absent: plaintext. */
  tls?: TlsSpec;
  /** Absent: requests to members have no user name; with TLS, the client certificate names the user. */
  auth?: AuthSpec;
  jobs?: JobsSpec;
  /** Absent: no maintenance is asked for. */
  maintenance?: MaintenanceSpec;
  /** Absent: the cluster begins with data of its own. */
  migrate?: MigrationSpec;
  rollout: RolloutSpec;
  /** Present: the members are systemd services on these hosts, without Kubernetes. */
  hosts?: HostsSpec;
  /**
   * Part of the pod template, so that a new value restarts the members. Derived from `rollout.restart`, and with
   * `tls.restartPolicy: Always` from every field that reissues certificates. Absent if neither is set.
   */
  restartToken?: string;
}

/** etcd's own authentication, and the etcd user for requests to the members. */
export interface AuthSpec {
  /** Secret of any type in the cluster's namespace: `username`, `password`. */
  secretName: string;
  /** Whether etcd demands a user of every client. Absent: that stays as it is. */
  enabled?: boolean;
  /** Absent: simple tokens. */
  jwt?: JwtSpec;
  users?: UserSpec[];
}

/** A user of etcd that the config maintains, with a role of the same name. */
export interface UserSpec {
  name: string;
  /** As in `AuthSpec`. Absent: the user shows a client certificate with its name as the common name. */
  secretName?: string;
  permissions: PermissionSpec[];
}

/** Has either a prefix or a key. */
export interface PermissionSpec {
  access: "read" | "write" | "readwrite";
  prefix?: string;
  key?: string;
}

/** Another StatefulSet whose etcd the cluster takes over: the new members join it, and the old ones leave. */
export interface MigrationSpec {
  /** Its name. It is in the cluster's namespace. */
  statefulSet: string;
  /** Absent: the old members stay in the cluster. */
  removeOld?: true;
}

/** Additions to the pods that take and restore snapshots. */
export interface JobsSpec
  extends Pick<PodSpec, "labels" | "annotations" | "nodeSelector" | "affinity" | "tolerations" | "priorityClassName"> {
  resources?: Partial<EtcdSpec["resources"]>;
}

/** Work on the members' databases. */
export interface MaintenanceSpec {
  /** A token of the user's choice: each new value compacts the history and defragments every member once. */
  defragment?: string;
  /** Every update defragments the members whose files have at least this size, and more than this share free. */
  defragmentAbove?: { freePercent: number; minSize: string };
  /** Number of revisions that a compaction keeps. */
  keepRevisions?: number;
}

export interface WorkloadSpec {
  kind: "StatefulSet" | "PetSet";
  /** PetSet only: name of the PlacementPolicy (`spec.podPlacementPolicy.name`). */
  podPlacementPolicy?: string;
}

export interface StorageSpec {
  /** Kubernetes quantity, such as `8Gi`. */
  size: string;
  /** Absent: the default StorageClass of the Kubernetes cluster. `""`: no class. */
  className?: string;
}

/** Not a part of `StorageSpec`, which Kubernetes fixes when the workload is created. */
export interface ClaimsSpec {
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
}

export interface ResourcesSpec {
  requests: Record<string, string>;
  limits: Record<string, string>;
}

/** Settings of etcd itself, as the user wrote them. An absent one has etcd's default. */
export interface SettingsSpec {
  /** Absent: the client port serves HTTP as well as gRPC. */
  httpPort?: number;
  /** Kubernetes quantity. */
  defragmentAtStart?: string;
  /** Maximum size of the database, as a Kubernetes quantity. */
  quota?: string;
  autoCompaction?: { mode: "periodic" | "revision"; retention: string };
  /** Number of writes between two snapshots. */
  snapshotCount?: number;
  /** Go durations of whole milliseconds. */
  heartbeatInterval?: string;
  electionTimeout?: string;
  logLevel?: string;
  /** Kubernetes quantity. */
  maxRequestSize?: string;
  maxTxnOps?: number;
  maxConcurrentStreams?: number;
  corruptionCheck?: CorruptionCheckSpec;
}

/** Checks that all members have the same data. */
export interface CorruptionCheckSpec {
  /** Present: a member checks its data before it serves. */
  initial?: true;
  /** Go durations between two checks by the leader. Absent: no such checks. */
  compactHashInterval?: string;
  interval?: string;
}

/** An object of the Kubernetes API, as the user wrote it. */
type KubernetesFields = Record<string, unknown>;

/** Additions to the members' pods. The fields have the names of the Kubernetes API, except `sidecars` (`containers`). */
export interface PodSpec {
  /** Absent: `read`. */
  liveness?: Liveness;
  shutdownDelaySeconds?: number;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  nodeSelector?: Record<string, string>;
  affinity?: KubernetesFields;
  topologySpreadConstraints?: KubernetesFields[];
  tolerations?: KubernetesFields[];
  priorityClassName?: string;
  imagePullSecrets?: { name: string }[];
  serviceAccountName?: string;
  automountServiceAccountToken?: boolean;
  /** `null` removes a field of the default. */
  securityContext?: KubernetesFields;
  initContainers?: KubernetesFields[];
  sidecars?: KubernetesFields[];
  volumes?: KubernetesFields[];
  /** Further fields of the pod spec. */
  spec?: KubernetesFields;
}

/**
 * Settings of the client Service and of the members' own Services, by their names in the Kubernetes API. The headless
 * Service has only the IP families.
 */
export interface ServiceSpec {
  /** Absent: `ClusterIP`. */
  type?: "NodePort" | "LoadBalancer";
  /** Whether each member has a Service of its own. */
  perMember?: true;
  /** Whether `endpoints` leaves the pods out. */
  stableEndpoints?: true;
  /** Whether each member has a Service for its peers. */
  stablePeers?: true;
  annotations?: Record<string, string>;
  labels?: Record<string, string>;
  /** Of the client Service only. */
  nodePort?: number;
  loadBalancerClass?: string;
  loadBalancerSourceRanges?: string[];
  externalTrafficPolicy?: "Cluster" | "Local";
  ipFamilyPolicy?: "SingleStack" | "PreferDualStack" | "RequireDualStack";
  ipFamilies?: ("IPv4" | "IPv6")[];
}

/** Who may connect to the members, as in a NetworkPolicy's `from`. An empty list allows nobody. */
export interface NetworkPolicySpec {
  clients: KubernetesFields[];
  metrics: KubernetesFields[];
  /** Absent: outgoing connections are neither allowed nor limited. */
  egress?: EgressSpec;
}

/** Where members and Jobs may connect to, besides the members. An absent list allows every destination. */
export interface EgressSpec {
  dns?: KubernetesFields[];
  storage?: KubernetesFields[];
}

export interface MonitoringSpec {
  /** Whether members also serve their metrics over TLS. Needs `tls`. */
  tls?: true;
  podMonitor?: PodMonitorSpec;
  /** Needs `podMonitor`. */
  rules?: RulesSpec;
}

export interface PodMonitorSpec {
  labels?: Record<string, string>;
  /** A duration of Prometheus, such as `30s`. Absent: the default of Prometheus. */
  interval?: string;
}

export interface RulesSpec {
  labels?: Record<string, string>;
}

/** Snapshots that a CronJob takes. */
export interface BackupSpec {
  /** Cron expression in UTC. */
  schedule: string;
  /** Absent: no snapshot is deleted. */
  retention?: RetentionSpec | undefined;
  /** Absent: the snapshots are in a bucket or a remote. */
  volume?: BackupVolume | undefined;
  s3?: BucketSpec | undefined;
  remote?: RemoteSpec | undefined;
  /** Only on hosts: the folder with the snapshots on each of them. */
  directory?: string | undefined;
  /** Whether an update that changes TLS or etcd's version takes a snapshot first. */
  before?: true | undefined;
  /** Absent: no snapshot is restored. */
  restore?: RestoreSpec | undefined;
  /** Image with a shell, which deletes old snapshots; for a bucket, with rclone. */
  image: string;
}

/** The snapshot that becomes the data of the cluster. */
export interface RestoreSpec {
  /** Its name, perhaps with `/` and a token. Each new value restores it once. */
  snapshot: string;
  /** Whether the present data may be deleted although no member answers, so that it cannot be saved. */
  discard?: true | undefined;
  /** Absent: where the cluster keeps its own snapshots. */
  from?: SnapshotPlace | undefined;
}

/** Where a snapshot is read: a PersistentVolumeClaim, a bucket or a remote. */
export interface SnapshotPlace {
  claim?: string | undefined;
  s3?: BucketSpec | undefined;
  remote?: RemoteSpec | undefined;
  /** Image with a shell; for a bucket, with rclone. */
  image: string;
}

/** Which snapshots are kept: a number of them, or those up to an age, as a Go duration. */
export type RetentionSpec = { count: number } | { age: string };

/** An existing PersistentVolumeClaim, or what is needed to create one. An absent class is the default class. */
export type BackupVolume = { claim: string } | { size: string; class?: string | undefined };

/** A bucket of S3, or of storage with the same API. */
export interface BucketSpec {
  bucket: string;
  /** Path in the bucket, without slashes at its ends. */
  prefix: string;
  /** URL of the storage. Absent: AWS. */
  endpoint?: string | undefined;
  region?: string | undefined;
  /** In rclone's spelling. Absent: it follows from `endpoint`. */
  provider?: string | undefined;
  ca?: StorageCa | undefined;
  /** Secret with environment variables for rclone, such as `AWS_ACCESS_KEY_ID`. Absent: the pod has an identity of its own. */
  secretName?: string | undefined;
  /** ServiceAccount of the pods that take snapshots. Absent: the default one. */
  serviceAccountName?: string | undefined;
}

/** Any storage that rclone knows. */
export interface RemoteSpec {
  /** Such as `azure:container/folder`. */
  path: string;
  /** Secret with `rclone.conf`. */
  secretName: string;
  ca?: StorageCa | undefined;
  serviceAccountName?: string | undefined;
}

/** Where the CA of a storage's certificate is. Exactly one is set. */
export interface StorageCa {
  configMap?: { name: string; key: string } | undefined;
  secret?: { name: string; key: string } | undefined;
}

export interface RolloutSpec {
  /** Longest duration of one step (the restart of a member, or the checks before it), in seconds. */
  stepTimeoutSeconds: number;
  /** Longest wait for cert-manager to issue a certificate, in seconds. Absent: `stepTimeoutSeconds`. */
  issueTimeoutSeconds?: number;
  /** Longest wait for another update of the same cluster to end, in seconds. Absent: `stepTimeoutSeconds`. */
  lockTimeoutSeconds?: number;
  /** Checks of a member's next pod that only warn. */
  skipChecks?: CheckName[] | undefined;
  /** A token of the user's choice: each new value restarts the members one at a time. */
  restart?: string;
  /** The member to replace: its name, or its name, `/` and a token. Each new value replaces it once. */
  replace?: string;
  /**
   * The member whose data the cluster continues with after it has lost most of its volumes: its name, perhaps with `/` and a
   * token. Each new value does this once.
   */
  recover?: string;
}

/** The URL scheme that a member's port expects. */
export type Scheme = "http" | "https";

/** What the liveness probe of a member checks. */
export type Liveness = "read" | "process" | "leader";
