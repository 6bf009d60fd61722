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
  /**
   * The keys that the config does not set, and whose default a running cluster may not get. It is no part of what the
   * cluster should be, so `same` and `diffSpecs` ignore it.
   */
  defaulted?: DefaultedKey[];
  /** Name of the cluster, its workload and its client Service. DNS label, at most 52 characters. */
  name: string;
  namespace: string;
  /** Whether the program creates the namespace. If not, the namespace must exist. */
  createNamespace: boolean;
  /** Number of members. */
  replicas: number;
  /** etcd version, such as `3.7.3`. Decides which flags are valid, and from which versions an update is possible. */
  version: string;
  image: string;
  imagePullPolicy: "IfNotPresent" | "Always" | "Never";
  workload: WorkloadSpec;
  storage: StorageSpec;
  /** For the members' PVCs. Not part of `storage`, which Kubernetes makes immutable when the workload is created. */
  claims?: AddedMetadata;
  /** Added to every object. */
  commonMetadata?: AddedMetadata;
  /**
   * Replaces `commonMetadata` in the volume claim template of a live workload. Set only by the engine, and never
   * stored.
   */
  claimTemplate?: AddedMetadata;
  resources: ResourcesSpec;
  /** Absent: no additions to the members' pods. */
  pod?: PodSpec;
  /** Absent: plain ClusterIP Services, and no per-member Services. */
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
  /** Absent: no maintenance is requested. */
  maintenance?: MaintenanceSpec;
  /** Absent: the cluster does not migrate data from another StatefulSet. */
  migrate?: MigrationSpec;
  rollout: RolloutSpec;
  /** The clients that may lose access in this update. On hosts, the key is in `HostsAccess`. */
  acceptChanges?: string[] | undefined;
  /** If set, the members are systemd services on these hosts, without Kubernetes. */
  hosts?: HostsSpec;
  /**
   * Part of the pod template, so that a new value restarts the members. Derived from `rollout.restart`, and with
   * `tls.restartPolicy: Always` from every field that reissues certificates. Absent if neither is set.
   */
  restartToken?: string;
}

/** etcd's own authentication, and the etcd user for requests to the members. */
export interface AuthSpec {
  /** A Secret of any type in the cluster's namespace, with the `username` and `password` keys. */
  secretName: string;
  /** Whether etcd requires every client to authenticate. Absent: the current setting is left unchanged. */
  enabled?: boolean;
  /** Absent: simple tokens. */
  jwt?: JwtSpec;
  users?: UserSpec[];
}

/** An etcd user that the config manages, with a role of the same name. */
export interface UserSpec {
  name: string;
  /** As in `AuthSpec`. Absent: the user presents a client certificate with its name as the common name. */
  secretName?: string;
  permissions: PermissionSpec[];
}

/** Has either a prefix or a key. */
export interface PermissionSpec {
  access: "read" | "write" | "readwrite";
  prefix?: string;
  key?: string;
}

/** A migration from an existing etcd StatefulSet: the new members join its cluster, and the old ones leave. */
export interface MigrationSpec {
  /** Name of the old StatefulSet, which is in the cluster's namespace. */
  statefulSet: string;
  /** Absent: the old members stay in the cluster. */
  removeOld?: true;
}

/** Additions to the pods that take and restore snapshots. */
export interface JobsSpec
  extends Pick<PodSpec, "labels" | "annotations" | "nodeSelector" | "affinity" | "tolerations" | "priorityClassName"> {
  resources?: Partial<EtcdSpec["resources"]>;
}

/** Maintenance of the members' databases. */
export interface MaintenanceSpec {
  /** A token of the user's choice: each new value compacts the history and defragments every member once. */
  defragment?: string;
  /** Every update defragments members whose database is at least `minSize` and more than `freePercent` free. */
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

export interface ResourcesSpec {
  requests: Record<string, string>;
  limits: Record<string, string>;
}

/** etcd's own settings, as the user wrote them. An absent setting uses etcd's default. */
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
  /** Go durations in whole milliseconds. */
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
  /** If set, a member checks its data before it starts serving. */
  initial?: true;
  /** Intervals between the leader's checks, as Go durations. Absent: that check is off. */
  compactHashInterval?: string;
  interval?: string;
}

/** An object of the Kubernetes API, as the user wrote it. */
type KubernetesFields = Record<string, unknown>;

/** Additions to the members' pods. Fields are named as in the Kubernetes API, except `sidecars` (`containers`). */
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
  /** `null` removes a default field. */
  securityContext?: KubernetesFields;
  initContainers?: KubernetesFields[];
  sidecars?: KubernetesFields[];
  volumes?: KubernetesFields[];
  /** Additional pod spec fields. */
  spec?: KubernetesFields;
}

/**
 * Settings for the client Service and the per-member Services, named as in the Kubernetes API. Only the IP families
 * apply to the headless Service.
 */
export interface ServiceSpec {
  /** Absent: `ClusterIP`. */
  type?: "NodePort" | "LoadBalancer";
  /** Whether these types may serve plaintext, or clients without credentials. */
  allowInsecure?: true;
  /** Whether each member has a dedicated Service. */
  perMember?: true;
  /** Whether `endpoints` omits the pod URLs. */
  stableEndpoints?: true;
  /** Whether each member has a Service for its peers. */
  stablePeers?: true;
  annotations?: Record<string, string>;
  labels?: Record<string, string>;
  /** Applies only to the client Service. */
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
  /** Absent: the policy has no egress rules. */
  egress?: EgressSpec;
}

/** Destinations that members and Jobs may connect to, besides the members. An absent list allows any destination. */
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
  /** A Prometheus duration, such as `30s`. Absent: the Prometheus default. */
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
  /** Only on hosts: the snapshot directory on each host. */
  directory?: string | undefined;
  /** Whether an update that changes TLS or etcd's version takes a snapshot first. */
  before?: true | undefined;
  /** Absent: no snapshot is restored. */
  restore?: RestoreSpec | undefined;
  /** Image that deletes old snapshots. It needs a shell and, for a bucket, rclone. */
  image: string;
}

/** The snapshot to restore the cluster from. */
export interface RestoreSpec {
  /** The snapshot name, optionally followed by `/` and a token. Each new value restores it once. */
  snapshot: string;
  /** Whether the current data may be deleted even if it cannot be saved first, because no member responds. */
  discard?: true | undefined;
  /** Absent: where the cluster keeps its own snapshots. */
  from?: SnapshotPlace | undefined;
}

/** Where to read a snapshot from: a PVC, a bucket or a remote. */
export interface SnapshotPlace {
  claim?: string | undefined;
  s3?: BucketSpec | undefined;
  remote?: RemoteSpec | undefined;
  /** Image with a shell and, for a bucket, rclone. */
  image: string;
}

/** Which snapshots are kept: by count, or by maximum age as a Go duration. */
export type RetentionSpec = { count: number } | { age: string };

/** An existing PVC, or the settings for a new one. Without `class`, the default StorageClass is used. */
export type BackupVolume = { claim: string } | { size: string; class?: string | undefined };

/** A bucket in S3 or in S3-compatible storage. */
export interface BucketSpec {
  bucket: string;
  /** Path in the bucket, without leading or trailing slashes. */
  prefix: string;
  /** URL of the storage. Absent: AWS. */
  endpoint?: string | undefined;
  region?: string | undefined;
  /** The provider's name in rclone. Absent: derived from `endpoint`. */
  provider?: string | undefined;
  ca?: StorageCa | undefined;
  /**
   * Secret with environment variables for rclone, such as `AWS_ACCESS_KEY_ID`. Absent: the pod uses its own identity.
   */
  secretName?: string | undefined;
  /** ServiceAccount of the pods that take snapshots. Absent: the default one. */
  serviceAccountName?: string | undefined;
}

/** Any storage that rclone supports. */
export interface RemoteSpec {
  /** An rclone path, such as `azure:container/folder`. */
  path: string;
  /** Secret with `rclone.conf`. */
  secretName: string;
  ca?: StorageCa | undefined;
  serviceAccountName?: string | undefined;
}

/** Where to find the CA of the storage server's certificate. Exactly one field is set. */
export interface StorageCa {
  configMap?: { name: string; key: string } | undefined;
  secret?: { name: string; key: string } | undefined;
}

export interface RolloutSpec {
  /** Timeout for one step (the restart of a member, or the checks before it), in seconds. */
  stepTimeoutSeconds: number;
  /** Timeout for cert-manager to issue a certificate, in seconds. Absent: `stepTimeoutSeconds`. */
  issueTimeoutSeconds?: number;
  /** How long to wait for another update of the same cluster to finish, in seconds. Absent: `stepTimeoutSeconds`. */
  lockTimeoutSeconds?: number;
  /** Checks on a member's next pod that only warn instead of failing the update. */
  skipChecks?: CheckName[] | undefined;
  /** A token of the user's choice: each new value restarts the members one at a time. */
  restart?: string;
  /** The member to replace: its name, or its name, `/` and a token. Each new value replaces it once. */
  replace?: string;
  /**
   * The member to recover the cluster from after most volumes are lost: its name, optionally followed by `/` and a
   * token. Each new value recovers once.
   */
  recover?: string;
}

/** The URL scheme that a member's port expects. */
export type Scheme = "http" | "https";

/** What the liveness probe of a member checks. */
export type Liveness = "read" | "process" | "leader";

/** `settings.autoCompaction.retention`, `settings.quota`, `tls.peer.membersOnly` and `tls.client.allowedNames`. */
export type DefaultedKey = "retention" | "quota" | "membersOnly" | "allowedNames";
