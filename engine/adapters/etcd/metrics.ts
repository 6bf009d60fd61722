import { METRICS_PORT } from "../../../config";
import type { Activity, MemberStorage, MemberVersions, PodAddress, PublicStatus } from "../../ports";
import { EtcdError } from "./error";

/** The label of this metric is the member's ID. */
const SERVER_ID = /^etcd_server_id\{server_id="([0-9a-f]+)"\} 1$/m;
const SERVER_VERSION = /^etcd_server_version\{server_version="([\d.]+)"\} 1$/m;
const CLUSTER_VERSION = /^etcd_cluster_version\{cluster_version="([\d.]+)"\} 1$/m;
const IS_LEADER = /^etcd_server_is_leader 1$/m;
const HAS_LEADER = /^etcd_server_has_leader ([01])$/m;
const APPLIED = /^etcd_server_proposals_applied_total (\S+)$/m;
const COMMITTED = /^etcd_server_proposals_committed_total (\S+)$/m;
const PENDING = /^etcd_server_proposals_pending (\S+)$/m;
const AUTH_REVISION = /^etcd_debugging_auth_revision (\S+)$/m;
const REVISION = /^etcd_debugging_mvcc_current_revision (\S+)$/m;
const SNAPSHOTS = /^etcd_snap_fsync_duration_seconds_count (\d+)$/m;
const QUOTA = /^etcd_server_quota_backend_bytes (\S+)$/m;
const DEFRAGMENTATIONS = /^etcd_disk_backend_defrag_duration_seconds_count (\d+)$/m;
const COMPACT_REVISION = /^etcd_debugging_mvcc_compact_revision (\S+)$/m;
const COMPACTED_AT = /^etcd_debugging_mvcc_db_compaction_last (\S+)$/m;
const COMPACTIONS_BEGUN = /^etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds_count (\S+)$/m;
const COMPACTIONS_ENDED = /^etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count (\S+)$/m;
const ACTIVITIES: [Activity, RegExp][] = [
  ["receiving", /^etcd_network_snapshot_receive_inflights_total\{.*\} [1-9]/m],
  ["loading", /^etcd_server_snapshot_apply_in_progress_total 1$/m],
  ["defragmenting", /^etcd_disk_defrag_inflight 1$/m],
];
/** The response of /health while an alarm is active, with or without a quorum. */
const ALARM = /"reason":"ALARM (\w+)"/;

/** The ID of the member, in hexadecimal. */
export function idIn(metrics: string, { pod }: PodAddress, deadlineMs: number): string {
  const id = SERVER_ID.exec(metrics)?.[1];
  if (id !== undefined) return id;
  const detail = `port ${METRICS_PORT} does not name the member`;
  throw new EtcdError({ member: pod, call: "identity", code: "UNAVAILABLE", detail, deadlineMs });
}

/** The state of a member that may refuse every client. */
export function publicStatusIn(metrics: string, health: string): Omit<PublicStatus, "id"> {
  const hasLeader = HAS_LEADER.exec(metrics)?.[1];
  return {
    leads: IS_LEADER.test(metrics),
    ...(hasLeader && { hasLeader: hasLeader === "1" }),
    version: SERVER_VERSION.exec(metrics)?.[1],
    alarm: ALARM.exec(health)?.[1],
    applied: Number(APPLIED.exec(metrics)?.[1] ?? 0),
    committed: Number(COMMITTED.exec(metrics)?.[1] ?? 0),
    pending: Number(PENDING.exec(metrics)?.[1] ?? 0),
    revision: Number(REVISION.exec(metrics)?.[1] ?? 0),
    authRevision: Number(AUTH_REVISION.exec(metrics)?.[1] ?? 0),
    activity: ACTIVITIES.find(([, metric]) => metric.test(metrics))?.[0],
  };
}

/** The cluster version, which the Status call of older releases does not return, and the number of snapshots. */
export function versionsIn(metrics: string): Pick<MemberVersions, "cluster" | "snapshots"> {
  return { cluster: CLUSTER_VERSION.exec(metrics)?.[1], snapshots: Number(SNAPSHOTS.exec(metrics)?.[1] ?? 0) };
}

/** The quota, which the Status call of older releases does not return, and what this process has done to its database. */
export function storageIn(metrics: string): Pick<MemberStorage, "quota" | "defragmentations" | "compaction"> {
  const read = (metric: RegExp): number => Number(metric.exec(metrics)?.[1] ?? 0);
  const [quota, at] = [read(QUOTA), 1000 * read(COMPACTED_AT)];
  const isCompacted = at > 0 && read(COMPACTIONS_BEGUN) === read(COMPACTIONS_ENDED);
  return {
    ...(quota > 0 && { quota }),
    defragmentations: read(DEFRAGMENTATIONS),
    ...(isCompacted && { compaction: { revision: BigInt(read(COMPACT_REVISION)), at } }),
  };
}
