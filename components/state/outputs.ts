/**
 * The types of the components' outputs. This file imports nothing, because a program's compiler would have to read
 * every file that these types refer to.
 */

/** A reference to a cert-manager issuer. */
export interface IssuerReference {
  apiGroup: string;
  kind: string;
  name: string;
}

/** An etcd member and its registered URLs. */
export interface Member {
  name: string;
  id: string;
  peerUrls: string[];
  clientUrls: string[];
}

/** The progress of an operation, as a Kubernetes status condition. */
export interface Condition {
  /** The phase, as KubeDB names it. */
  type: "CertificateSynced" | "UpdateEtcdPetSet" | "RestartEtcdPods" | "UpdateDatabase" | "Successful";
  status: "True" | "False";
  reason: string;
  message: string;
  /** RFC 3339. */
  lastTransitionTime: string;
}

/** The restart of one member. */
export interface RestartRecord {
  member: string;
  /** The rolling restart that it was part of, as named in the steps, such as `pass 1/2`. */
  pass: string;
  /** From the eviction until the cluster was healthy again, in milliseconds. */
  durationMs: number;
  wasLeader: boolean;
}

/** A finished step and its timing. */
export interface TimedStep {
  /** The step's text, as in `LastOperation.steps`. */
  step: string;
  /** When the previous step ended, RFC 3339. */
  startedAt: string;
  durationMs: number;
  /** The rolling restart that the step belongs to, such as `pass 1/2`. */
  pass?: string;
  /** Present if the step was a restart. */
  restart?: RestartRecord;
  /** What the step has changed, such as `database 2.1 GiB -> 310 MiB`. Present if the step was a defragmentation. */
  result?: string;
}

/** The timing of an update's steps and leader changes. */
export interface Timeline {
  /** The same steps as `LastOperation.steps`, including those that make the members trust a new CA. */
  steps: TimedStep[];
  /** Every leader that the update observed, and since when, RFC 3339. */
  leaders: { member: string; since: string }[];
}

/** The last operation that was run on the members, such as a TLS change or a change of the pod template. */
export interface LastOperation {
  /**
   * The kind of operation. `add`, `remove`, `reissue` and `rotate` are TLS changes. `template`: the members were only
   * restarted, for example for a new version. `expand`: the volumes were only expanded. `defragment`: the databases were
   * only defragmented. `replace`: one member got a new volume. `restore`: the data was restored from a snapshot.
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
  /** The steps that were run, worded as in the plan. */
  steps: string[];
  durationMs: number;
  /** RFC 3339. */
  completedAt: string;
  restarts: RestartRecord[];
  /**
   * For `pulumi-etcd-timeline`. Pulumi does not print fields whose names begin with two underscores. Absent in
   * previews, and if no times were recorded.
   */
  __timeline?: Timeline | undefined;
}

/** The uids of the workload that the engine has deleted, and of the one that it has created. */
export interface WorkloadChange {
  deleted?: string | undefined;
  created?: string | undefined;
}

/** Imminent outages that an update found and did not prevent. */
export interface NearOutages {
  /** When they were found, in milliseconds since 1970, by the clock of the machine that ran the update. */
  at: number;
  lines: string[];
  /** The code of each line. Absent if all are `ETCD_OUTAGE_NEAR`. */
  codes?: ("ETCD_OUTAGE_NEAR" | "ETCD_DATA_CORRUPT" | "ETCD_NO_ANSWER")[];
}
