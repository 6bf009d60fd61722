/** The newest patch release of each supported minor release, up to which the table is complete. */
export const NEWEST_PATCHES: readonly string[] = ["3.5.37", "3.6.18", "3.7.5"];

/** What a cluster must have or do for a bug to affect it. `manual`: an action that updates never perform. */
export type Condition = "members" | "auth" | "tls" | "defragment" | "http-port" | "crl" | "server-user" | "manual";

export interface EtcdBug {
  /** Completes "In this release, ...". */
  effect: string;
  /** The advisory's ID. */
  advisory?: string;
  /**
   * Pull requests in etcd-io/etcd. With neither these nor an advisory, the fix was found by reading the release
   * sources.
   */
  pulls?: number[];
  /** The first affected release. Absent: it is older than every supported one, or not known. */
  since?: string;
  /** The first release with the fix, for each minor release. An older minor release has no fix, and a newer one never had the bug. */
  fixed: string[];
  /** All of these must hold. Absent: every cluster is affected. */
  when?: Condition[];
  /** Updates add no members to a cluster with this bug. */
  losesPromotion?: true;
}

/** A config or cluster that it affects is refused. */
export const GATEWAY_USER: EtcdBug = {
  effect: "a client of the HTTP gateway can act as the user that the server certificate names",
  pulls: [23150],
  fixed: ["3.5.38", "3.6.19", "3.7.6"],
  when: ["auth", "server-user"],
};

/** Serious etcd bugs by category. A warning lists only a few, so the most severe come first. */
export const ETCD_BUGS: Readonly<Record<string, readonly EtcdBug[]>> = {
  "Lost or inconsistent data": [
    {
      effect: "a defragmentation can corrupt a member that is receiving a snapshot",
      pulls: [20650],
      fixed: ["3.5.23", "3.6.5"],
      when: ["members", "defragment"],
    },
    { effect: "a transaction can be applied in part", pulls: [18799], fixed: ["3.5.17"] },
    { effect: "a crash during a compaction can lower the revision", pulls: [17865], fixed: ["3.5.14"] },
    {
      effect: "a power failure after a defragmentation can lose writes",
      fixed: ["3.5.37", "3.6.18", "3.7.5"],
      when: ["defragment"],
    },
    {
      effect: "linearizable reads can return stale data",
      pulls: [21378, 21417],
      fixed: ["3.5.28", "3.6.9"],
      when: ["members"],
    },
    { effect: "reads can return entries that were just deleted", pulls: [17230], fixed: ["3.5.12"] },
    {
      effect: "a snapshot that is taken during a defragmentation can be corrupt",
      pulls: [20513],
      fixed: ["3.5.23", "3.6.5"],
      when: ["defragment"],
    },
    {
      effect: "a transaction that reads a compacted revision can leave members with different data",
      pulls: [21432],
      fixed: ["3.7.0"],
      when: ["members"],
    },
  ],
  "Bypassed authentication or permissions": [
    {
      effect: "clients can compact, use leases and change alarms without permission",
      advisory: "CVE-2026-33413",
      fixed: ["3.5.28", "3.6.9"],
      when: ["auth"],
    },
    {
      effect: "nested transactions bypass permissions",
      advisory: "CVE-2026-33343",
      fixed: ["3.5.28", "3.6.9"],
      when: ["auth"],
    },
    {
      effect: "a user with access to one key can read or delete all keys after it",
      fixed: ["3.5.37", "3.6.18", "3.7.5"],
      when: ["auth"],
    },
    {
      effect: "a user with access to one key can watch all keys after it",
      advisory: "GHSA-xg4h-6gfc-h4m8",
      fixed: ["3.5.33", "3.6.14", "3.7.1"],
      when: ["auth"],
    },
    {
      effect: "a put in a transaction can read keys and attach leases without permission",
      pulls: [21681, 21685],
      fixed: ["3.5.30", "3.6.11"],
      when: ["auth"],
    },
    GATEWAY_USER,
    { effect: "an alarm turns off checks of permissions", fixed: ["3.5.36"], when: ["auth"] },
    {
      effect: "the gRPC port accepts revoked certificates",
      advisory: "GHSA-3wh4-j44w-pg92",
      fixed: ["3.5.32", "3.6.13", "3.7.0"],
      when: ["http-port", "crl"],
    },
  ],
  "Lost watch events or leases": [
    { effect: "a slow watch can lose events after a compaction", pulls: [17612], fixed: ["3.5.13"] },
    {
      effect: "a watch can miss a deletion at the revision of a compaction",
      pulls: [18474, 19249],
      fixed: ["3.5.18"],
    },
    {
      effect: "a previous leader can revoke leases that are still being renewed",
      pulls: [17425],
      fixed: ["3.5.13"],
      when: ["members"],
    },
    { effect: "the renewal of a revoked lease can report success", pulls: [20615], fixed: ["3.5.23", "3.6.5"] },
    {
      effect: "a watch at revision -1 can make other watches lose events",
      pulls: [20707],
      fixed: ["3.5.24", "3.6.6"],
    },
    {
      effect: "a watch at a future revision can get older events",
      pulls: [20286],
      fixed: ["3.5.22", "3.6.2"],
      when: ["members"],
    },
  ],
  "Crashes and outages": [
    {
      effect: "a member rejoins late after a network partition",
      fixed: ["3.5.37", "3.6.18", "3.7.5"],
      when: ["members"],
    },
    {
      effect: "a power failure can lose a snapshot that a member needs to start",
      fixed: ["3.5.35", "3.6.15", "3.7.2"],
      when: ["members"],
    },
    {
      effect: "a member can crash at its start when it recovers from a snapshot",
      pulls: [17151],
      fixed: ["3.5.12"],
      when: ["members"],
    },
    {
      effect: "a defragmentation that fails crashes the member",
      pulls: [18842],
      fixed: ["3.5.17"],
      when: ["defragment"],
    },
    {
      effect: "a compaction can block reads and writes",
      pulls: [19405],
      since: "3.5.16",
      fixed: ["3.5.19"],
    },
    {
      effect: "watches can take much more memory than in 3.5",
      pulls: [21443],
      since: "3.6.0",
      fixed: ["3.6.9"],
    },
    {
      effect: "TLS handshakes that stall are never closed",
      advisory: "GHSA-6vch-q96h-7gc3",
      fixed: ["3.5.33", "3.6.14", "3.7.1"],
      when: ["tls"],
    },
    {
      effect: "HTTP requests can tie up connections and memory without a limit",
      pulls: [22143, 22147],
      fixed: ["3.5.33", "3.6.14", "3.7.1"],
    },
    {
      effect: "the quota does not count nested transactions",
      pulls: [22139],
      fixed: ["3.5.33", "3.6.14", "3.7.1"],
    },
    {
      effect: "a member whose log has entries of 3.5 does not start",
      since: "3.7.0",
      fixed: ["3.7.4"],
      when: ["manual"],
    },
  ],
  "Wrong membership": [
    {
      effect: "a member can forget that a learner was promoted",
      pulls: [19563, 20797],
      fixed: ["3.5.24"],
      when: ["members"],
      losesPromotion: true,
    },
    {
      effect: "a member can fail to start when it replays the promotion of a learner",
      pulls: [20387],
      since: "3.6.0",
      fixed: ["3.6.4"],
      when: ["members"],
      losesPromotion: true,
    },
    {
      effect: "removed members can reappear after an upgrade to 3.6",
      pulls: [20995],
      fixed: ["3.5.26"],
      when: ["members"],
    },
    {
      effect: "a member accepts Raft messages that are meant for another one",
      pulls: [17813],
      fixed: ["3.5.14"],
      when: ["members"],
    },
    {
      effect: "a change of its peer URLs promotes a learner",
      pulls: [21736],
      fixed: ["3.5.31", "3.6.12"],
      when: ["members"],
    },
    {
      effect: "no member can be added while another one is down",
      pulls: [21667],
      fixed: ["3.5.30", "3.6.11"],
      when: ["members"],
    },
    {
      effect: "a follower cannot promote a learner",
      pulls: [20874],
      fixed: ["3.5.28", "3.6.6"],
      when: ["members", "auth"],
    },
    {
      effect: "`--force-new-cluster` can leave other members in the cluster",
      pulls: [20071, 20896],
      fixed: ["3.5.25", "3.6.6"],
      when: ["manual"],
    },
  ],
};
