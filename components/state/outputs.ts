/**
 * What the components put out. These types are the package's own: they reach no other file, since a program's compiler
 * reads every file that they would reach.
 */

/** Names a cert-manager issuer. */
export interface IssuerReference {
  apiGroup: string;
  kind: string;
  name: string;
}

/** A raft member, with the URLs that it is registered under. */
export interface Member {
  name: string;
  id: string;
  peerUrls: string[];
  clientUrls: string[];
}

/** Progress of an operation, as a condition of a Kubernetes status. */
export interface Condition {
  /** KubeDB's names of the phases. */
  type: "CertificateSynced" | "UpdateEtcdPetSet" | "RestartEtcdPods" | "UpdateDatabase" | "Successful";
  status: "True" | "False";
  reason: string;
  message: string;
  /** RFC 3339. */
  lastTransitionTime: string;
}

/** What the restart of one member took. */
export interface RestartRecord {
  member: string;
  /** The rolling restart as the steps name it, such as `pass 1/2`. */
  pass: string;
  /** From the eviction until the cluster was healthy again, in milliseconds. */
  durationMs: number;
  wasLeader: boolean;
}

/** A finished step, and its time. */
export interface TimedStep {
  /** In the words of the plan. */
  step: string;
  /** The end of the step before, RFC 3339. */
  startedAt: string;
  durationMs: number;
  /** The rolling restart that the step belongs to, such as `pass 1/2`. Absent in records of earlier releases. */
  pass?: string;
  /** Present if the step was a restart. */
  restart?: RestartRecord;
  /** What the step has changed, such as `database 2.1 GiB -> 310 MiB`. Present if the step was a defragmentation. */
  result?: string;
}

/** When an update did what. */
export interface Timeline {
  /** Also those for a new CA, which come before the certificates and are not in `LastOperation.steps`. */
  steps: TimedStep[];
  /** Every leader that the update has seen, and since when, RFC 3339. */
  leaders: { member: string; since: string }[];
}

/** The last TLS or template change, as it was carried out. */
export interface LastOperation {
  /**
   * What it did with TLS; `template`: nothing but another restart of the members, such as for another version;
   * `expand`: nothing but larger volumes; `defragment`: nothing but work on the members' databases; `replace`: one member
   * has a new volume; `restore`: the members have the data of a snapshot.
   */
  operation:
    | "create"
    | "none"
    | "add"
    | "remove"
    | "reissue"
    | "rotate"
    | "scale"
    | "template"
    | "expand"
    | "defragment"
    | "replace"
    | "restore";
  /** In the words of the plan. */
  steps: string[];
  durationMs: number;
  /** RFC 3339. */
  completedAt: string;
  restarts: RestartRecord[];
  /**
   * For `pulumi-etcd-timeline`. Pulumi prints no fields whose names begin with two underscores. Absent in previews, and
   * after an operation of an earlier release.
   */
  __timeline?: Timeline | undefined;
}

/** The uids of the workload that the engine has deleted, and of the one that it has created. */
export interface WorkloadChange {
  deleted?: string | undefined;
  created?: string | undefined;
}

/** The outages that an update has left near. */
export interface NearOutages {
  /** When it found them, by the clock of its machine, in milliseconds since 1970. */
  at: number;
  lines: string[];
}
