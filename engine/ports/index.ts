import type { EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import type { EtcdPort, EtcdUser } from "./etcd";
import type { ApiRejection } from "./failure";
import type { HostsCertificates, HostsLock, HostsPort, ProgramExit, SnapshotsPort } from "./hosts";
import type { LivePod, LiveWorkload, PlatformPorts, SecretMaterial, Unscaled } from "./platform";
import type { ReportPort } from "./report";
import type { TlsPort } from "./tls";

export type * from "./adoption";
export * from "./etcd";
export * from "./failure";
export type * from "./hosts";
export type * from "./platform";
export type * from "./report";
export type * from "./step";
export type * from "./tls";

/** The parts of a cert-manager Issuer's or ClusterIssuer's state that the engine needs. */
export interface LiveIssuer {
  ready: boolean;
  reason?: string;
  message?: string;
  /** Type of the issuer: the first key of its spec, such as `ca`, `selfSigned`, `acme`, `vault`. */
  type: string;
}

export interface ApplyOptions {
  /** Set if nothing reacts to the object, so that the answers to reads of other objects stay valid. */
  isInert?: true;
  dryRun?: boolean;
  /** Default: `pulumi-etcd`. Use another manager for fields that Pulumi's own apply must not remove. */
  fieldManager?: string;
}

/** A verb on a resource, such as `create` on `pods/eviction`. */
export interface RbacPermission {
  /** API group; empty: the core group. */
  group: string;
  /** Plural, with its subresource: `pods/eviction`. */
  resource: string;
  verb: string;
  /** If absent, the permission is needed cluster-wide. */
  namespace?: string;
}

/** An object, plus the information that the adapter parsed from its logs and messages. */
export interface Listed extends KubeObject {
  /** For a Pod: the containers that failed and are not running again, by name. */
  exits?: Record<string, ProgramExit>;
  /** For a warning Event. */
  rejection?: ApiRejection;
}

/** A tree of fields in the `FieldsV1` format. */
export interface FieldSet {
  [key: string]: FieldSet;
}

/** An entry of `metadata.managedFields`. */
export interface ManagedFields {
  manager: string;
  operation: "Apply" | "Update";
  apiVersion: string;
  subresource?: string;
  fieldsType: "FieldsV1";
  fieldsV1: FieldSet;
}

/** `null` removes a key. */
export type MetadataPatch = Partial<Record<"labels" | "annotations", Record<string, string | null>>>;

/** Identifies a workload, and provides the labels for its Events. */
export type WorkloadPlace = Pick<EtcdSpec, "name" | "namespace" | "workload" | "commonMetadata">;

/** Only `stopMember` deletes pods and workloads, and only `deleteData` deletes PVCs. */
type DeletableKind = "Secret" | "Lease" | "CertificateRequest" | RemovableKind;

/** The kinds that a config can add to a cluster and remove again, and that hold no data. */
export const REMOVABLE_KINDS = [
  "Certificate",
  "Issuer",
  "ConfigMap",
  "Service",
  "NetworkPolicy",
  "CronJob",
  "Job",
  "PodMonitor",
  "PrometheusRule",
] as const;

export type RemovableKind = (typeof REMOVABLE_KINDS)[number];

/** Kubernetes, as the engine sees it. Every method may throw `Failure`. */
export interface KubePort {
  /**
   * The API server's time, in milliseconds since 1970, or `undefined` if it reports none. If the server does not
   * respond, throws an `unreached` `Failure` that includes its address.
   */
  ping(): Promise<number | undefined>;
  /** The minor release of Kubernetes, such as 33. */
  release(): Promise<number>;
  /** Replaces the field managers of an object, unless it has changed since it was read. */
  setManagers(object: KubeObject, managers: ManagedFields[]): Promise<void>;
  /** Returns the permissions that the API server would deny. */
  missingPermissions(permissions: RbacPermission[]): Promise<RbacPermission[]>;
  /** Whether the API server serves this kind (CRD present). */
  serves(apiVersion: string, kind: string): Promise<boolean>;
  workload(spec: EtcdSpec): Promise<LiveWorkload | undefined>;
  /** Pods that the workload owns, by ordinal. */
  pods(spec: EtcdSpec): Promise<LivePod[]>;
  /**
   * Returns true as soon as one of them has changed since the last call of `pods`, or after a second. Returns false if
   * it cannot watch them.
   */
  nextPodChange?(spec: EtcdSpec): Promise<boolean>;
  /** Forced server-side apply as the `pulumi-etcd` field manager. A dry run treats a pod with an owner as new. */
  apply<T extends KubeObject>(object: Unscaled<T>, options?: ApplyOptions): Promise<KubeObject>;
  get(apiVersion: string, kind: string, namespace: string | undefined, name: string): Promise<KubeObject | undefined>;
  list(
    apiVersion: string,
    kind: string,
    namespace: string | undefined,
    labelSelector?: string,
    fieldSelector?: string,
    /** For searches: listing may stop soon after the first object that matches. */
    isEnough?: (object: KubeObject) => boolean,
  ): Promise<Listed[]>;
  /** Fails with `Conflict` if an object of that name exists. */
  create(object: KubeObject): Promise<KubeObject>;
  /** Fails with `Conflict` if the object has changed since its `metadata.resourceVersion`. */
  replace(object: KubeObject): Promise<KubeObject>;
  /** Replaces the status through the status subresource; fails with `Conflict` if the object has changed since. */
  replaceStatus(object: KubeObject): Promise<void>;
  delete(apiVersion: string, kind: DeletableKind, namespace: string | undefined, name: string): Promise<void>;
  /** A dry run of an eviction. Fails if anything other than a disruption budget would block it. */
  tryEviction(namespace: string, pod: string): Promise<void>;
  /** Does nothing if the pod is gone, because the next pod starts with the current content of its mounts. */
  annotatePod(namespace: string, pod: string, annotations: Record<string, string>): Promise<void>;
  /** Changes individual labels and annotations, whichever field manager set them. Does nothing if the object is gone. */
  patchMetadata(object: KubeObject, patch: MetadataPatch): Promise<void>;
  configMapData(namespace: string, name: string): Promise<Record<string, string> | undefined>;
  secretMaterial(namespace: string, name: string): Promise<SecretMaterial | undefined>;
  issuer(kind: string, namespace: string, name: string, apiGroup: string): Promise<LiveIssuer | undefined>;
}

export interface Clock {
  /**
   * The time on the API server or the hosts, or on this machine if they report none, in milliseconds since 1970. Used
   * for timestamps and to check whether certificates are valid.
   */
  now(): number;
  /**
   * This machine's clock, in milliseconds since 1970. It may be wrong, and may be adjusted at any moment. The TLS
   * library uses it to validate the members' certificates.
   */
  machine(): number;
  /** Milliseconds since an arbitrary moment, for durations and deadlines. It never goes back. */
  monotonic(): number;
  /** How much of that time was spent waiting for the user, who may take days to merge a commit. Deadlines exclude it. */
  paused?(): number;
  sleep(ms: number): Promise<void>;
}

/** Conditions that KubeDB reports for the same phases. */
export type ConditionType =
  "CertificateSynced" | "UpdateEtcdPetSet" | "RestartEtcdPods" | "UpdateDatabase" | "Successful";

export interface Condition {
  type: ConditionType;
  status: "True" | "False";
  reason: string;
  message: string;
  /** RFC 3339. */
  lastTransitionTime: string;
}

/** An Event of the workload. */
export interface WorkloadEvent {
  type: "Normal" | "Warning";
  reason:
    | "RollingRestartStarted"
    | "LeaderMoved"
    | "MemberRestarted"
    | "MemberDefragmented"
    | "UpdateCompleted"
    | "UpdateFailed";
  message: string;
}

/** Events in Kubernetes, which `kubectl describe` shows for the workload. */
export interface EventPort {
  /**
   * Never fails, and gives up after a few seconds, because an Event that cannot be written must not disturb the update.
   * Does nothing if there is no workload.
   */
  write(place: WorkloadPlace, event: WorkloadEvent): Promise<void>;
}

/** Answers that the decisions of an update share. See `sharingReads`. */
export interface SharedReads {
  /** Whether a read that is made now will be shared. */
  readonly isActive: boolean;
  unshared<T>(work: () => Promise<T>): Promise<T>;
  forget(): void;
}

interface CommonPorts {
  /** Only while an update runs. */
  reads?: SharedReads;
  etcd: EtcdPort;
  /** Absent if `etcd` makes no real connections. */
  tls?: TlsPort;
  clock: Clock;
  report: ReportPort;
  /** Absent on hosts, which have no Events. */
  events?: EventPort;
}

/**
 * The engine builds its `PlatformPorts` from `kube`, which also covers the Kubernetes-only features: volumes, Jobs,
 * RBAC and cert-manager.
 */
export interface KubePorts extends CommonPorts {
  kube: KubePort;
}

export interface HostsPorts extends CommonPorts, PlatformPorts {
  certificates: HostsCertificates;
  lock: HostsLock;
  hosts: HostsPort;
  snapshots: SnapshotsPort;
  /** The user that calls authenticate as, if the program supplies the root password. */
  root?: EtcdUser | undefined;
}

export type Ports = KubePorts | HostsPorts;

/**
 * Methods that only read and therefore do not need the Lease. Every other method checks the Lease first, including
 * methods that are added later. `get`, `list`, `pods` and `workload` are not in this list although they only read:
 * waits poll them, and these calls renew the Lease.
 */
export const PLAIN_READS = {
  kube: [
    "ping",
    "release",
    "missingPermissions",
    "serves",
    "configMapData",
    "secretMaterial",
    "issuer",
    "tryEviction",
    "nextPodChange",
  ],
  etcd: [
    "status",
    "memberList",
    "versions",
    "alarms",
    "storage",
    "hash",
    "preload",
    "authentication",
    "probe",
    "identity",
    "publicStatus",
    "peers",
    "roundTrips",
    "forwards",
    "registeredUrls",
    "servedCertificate",
  ],
  hosts: [
    "survey",
    "occupied",
    "adoption",
    "previousCertificates",
    "restartMarks",
    "lostFolders",
    "previousPod",
    "unitFaults",
    "dependents",
    "previousDependents",
  ],
  snapshots: ["missingTools", "list", "trialPod"],
  members: ["ping"],
  certificates: ["leaf", "bundle"],
  lock: [],
  ledger: [],
  revocations: ["read", "lists"],
} as const satisfies {
  [Port in Exclude<keyof AllPorts, "clock" | "reads" | "report" | "events" | "tls" | "root">]: (keyof AllPorts[Port])[];
};

type AllPorts = KubePorts & HostsPorts;
