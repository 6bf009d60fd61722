import { chosenFlags, type EtcdSpec } from "../config";
import { type Alert, alertOf } from "./alert";
import { jobOf } from "./pod-monitor";

/** Covers three scrapes at one per minute. Rate alerts wait longer than this, so that one burst does not fire them. */
const WINDOW = "3m";

/** The fraction of operations that may be slow. */
const SLOW_SHARE = 0.05;

/** etcd reports client errors, such as a missing permission or a compacted revision, with other codes. */
const SERVER_ERRORS = "DataLoss|DeadlineExceeded|Internal|ResourceExhausted|Unavailable|Unknown";

const DEFAULT_HEARTBEAT_MS = 100;

const POD = "{{ $labels.pod }}";
const METHOD = "{{ $labels.grpc_method }}";
const PERCENT = "{{ $value | humanizePercentage }}";

/** Alerts on the metrics that etcd 3.5, 3.6 and 3.7 share. They aggregate `without`, to keep labels that users add. */
export function memberAlerts(spec: EtcdSpec): Alert[] {
  return [connections, leadership, requests, disk, space, corruption].flatMap((alerts) => alerts(spec));
}

function connections(spec: EtcdSpec): Alert[] {
  const { replicas } = spec;
  const quorum = Math.floor(replicas / 2) + 1;
  const up = series(spec, "up");
  // etcd never drops the series of a removed peer, so only the IDs of running members count.
  const running = `label_replace(${series(spec, "etcd_server_id")}, "Remote", "$1", "server_id", "(.+)")`;
  // Before 3.5.37, 3.6.18 and 3.7.5, the gauge falls minutes after a silent partition. etcdNoLeader must not depend on it.
  const peers = `count without (Local, Remote) (${series(spec, "etcd_network_active_peers")} > 0 and on (Remote) ${running})`;
  // For each member: how many it reaches, itself included.
  const reached = `${peers} + 1 or ${up}`;
  const trips = (part: string): string => rate(spec, `etcd_network_peer_round_trip_time_seconds_${part}`);
  const heartbeatMs = Number(chosenFlags(spec)["heartbeat-interval"] ?? DEFAULT_HEARTBEAT_MS);
  return [
    alertOf(spec, "etcdMembersDown", "warning", {
      expr: `min without (instance, pod) (${reached}) < ${replicas}`,
      for: "10m",
      summary: "A member is stopped, or cut off from another member.",
      description: `Not all ${replicas} members are running and connected to each other. Do not restart any other member.`,
    }),
    alertOf(spec, "etcdInsufficientMembers", "critical", {
      // A leader proves a quorum, also while `replicas` is being changed.
      expr: `max without (instance, pod) (${reached}) < ${quorum} unless on (job) ${series(spec, "etcd_server_has_leader")} > 0`,
      for: "2m",
      summary: "The cluster has lost quorum.",
      description: `Writes need ${quorum} connected members, and the largest group has {{ $value }}. Do not delete any volumes.`,
    }),
    alertOf(spec, "etcdMemberCommunicationSlow", "warning", {
      expr: `${trips("sum")} / ${trips("count")} > ${heartbeatMs / 1000}`,
      for: "15m",
      summary: "A round trip between two members takes longer than the heartbeat interval.",
      description: `${POD} waits {{ $value | humanizeDuration }} on average for the member with the ID {{ $labels.To }}. Heartbeats are due every ${heartbeatMs}ms.`,
    }),
  ];
}

function leadership(spec: EtcdSpec): Alert[] {
  const seen = series(spec, "etcd_server_leader_changes_seen_total");
  return [
    alertOf(spec, "etcdNoLeader", "critical", {
      expr: `${series(spec, "etcd_server_has_leader")} == 0`,
      for: "1m",
      summary: "A member is running but cannot serve requests.",
      description: `${POD} has no leader, so its clients can neither write nor read current data.`,
    }),
    alertOf(spec, "etcdHighNumberOfLeaderChanges", "warning", {
      // `increase` would add up the planned handovers of several rolling restarts. This resets when the member restarts.
      expr: `max without (instance, pod) (${seen} - min_over_time(${seen}[30m])) > 4`,
      for: "2m",
      summary: "The leader is changing frequently.",
      description: "The leader changed {{ $value }} times in the last 30 minutes. Writes pause during each election.",
    }),
  ];
}

function requests(spec: EtcdSpec): Alert[] {
  // A stream also ends with an error when its client just goes away.
  const unary = 'grpc_type="unary"';
  const answers = (...matchers: string[]): string =>
    `sum without (grpc_code, grpc_type) (${rate(spec, "grpc_server_handled_total", unary, ...matchers)})`;
  const errors = (severity: string, share: number, duration: string): Alert =>
    alertOf(spec, "etcdHighNumberOfFailedGRPCRequests", severity, {
      expr: `${answers(`grpc_code=~"${SERVER_ERRORS}"`)} / ${answers()} > ${share}`,
      for: duration,
      summary: "Requests are failing with server errors.",
      description: `${POD} answers ${PERCENT} of its ${METHOD} calls with a server error.`,
    });
  // Maintenance and password checks are slow by design.
  const quick = 'grpc_method=~"Range|Put|DeleteRange|Txn|LeaseGrant|LeaseRevoke"';
  const lost = rate(spec, "etcd_server_proposals_failed_total");
  return [
    errors("warning", 0.02, "15m"),
    errors("critical", 0.1, "5m"),
    alertOf(spec, "etcdGRPCRequestsSlow", "critical", {
      expr: tooSlow(spec, "grpc_server_handling_seconds", "0.25", quick),
      for: "10m",
      summary: "Reads or writes are slow.",
      description: `${POD} takes more than 250ms for ${PERCENT} of its ${METHOD} calls.`,
    }),
    alertOf(spec, "etcdHighNumberOfFailedProposals", "warning", {
      expr: `${lost} / (${lost} + ${rate(spec, "etcd_server_proposals_committed_total")}) > 0.01`,
      for: "10m",
      summary: "Writes are dropped, or time out before the members agree on them.",
      description: `${POD} reports failed proposals for ${PERCENT} of the cluster's writes.`,
    }),
  ];
}

function disk(spec: EtcdSpec): Alert[] {
  const log = (severity: string, bucket: string, duration: string): Alert =>
    alertOf(spec, "etcdHighFsyncDurations", severity, {
      expr: tooSlow(spec, "etcd_disk_wal_fsync_duration_seconds", bucket),
      for: duration,
      summary: "A member's WAL fsyncs are slow.",
      description: `${POD} takes more than ${bucket}s for ${PERCENT} of its WAL fsyncs.`,
    });
  return [
    // The first buckets above etcd's default heartbeat interval and election timeout.
    log("warning", "0.128", "15m"),
    log("critical", "1.024", "5m"),
    alertOf(spec, "etcdHighCommitDurations", "warning", {
      expr: tooSlow(spec, "etcd_disk_backend_commit_duration_seconds", "0.256"),
      for: "15m",
      summary: "A member's backend commits are slow.",
      description: `${POD} takes more than 0.256s for ${PERCENT} of its backend commits.`,
    }),
  ];
}

function space(spec: EtcdSpec): Alert[] {
  const file = series(spec, "etcd_mvcc_db_total_size_in_bytes");
  const used = series(spec, "etcd_mvcc_db_total_size_in_use_in_bytes");
  const quota = series(spec, "etcd_server_quota_backend_bytes");
  return [
    alertOf(spec, "etcdDatabaseQuotaLowSpace", "critical", {
      expr: `${file} / ${quota} > 0.9`,
      for: "5m",
      summary: "The database is almost full.",
      description: `${POD} has filled ${PERCENT} of settings.quota. One full member blocks writes for the whole cluster.`,
    }),
    alertOf(spec, "etcdExcessiveDatabaseGrowth", "warning", {
      // A finished import skews the trend for an hour, so the file must still be growing.
      expr: `clamp_min(${quota} - ${file}, 0) / (deriv(${file}[1h]) > 0) < 6 * 3600 and delta(${file}[15m]) > 0`,
      for: "20m",
      summary: "The database will be full within hours.",
      description: `At the last hour's rate, ${POD} will reach settings.quota in {{ $value | humanizeDuration }}.`,
    }),
    alertOf(spec, "etcdDatabaseHighFragmentationRatio", "warning", {
      expr: `(${file} - ${used}) / ${quota} > 0.25`,
      // Pages that an hourly compaction frees are filled again by then.
      for: "2h",
      summary: "Defragmentation would free much of the quota.",
      description: `Empty pages in the database file of ${POD} take ${PERCENT} of settings.quota.`,
    }),
  ];
}

/** The readiness probe runs this check every two seconds. */
function corruption(spec: EtcdSpec): Alert[] {
  return [
    alertOf(spec, "etcdDataCorrupt", "critical", {
      expr: `min without (instance, pod, name, type) (${series(spec, "etcd_server_healthcheck", 'name="data_corruption"')}) == 0`,
      for: "1m",
      summary: "The members have different data.",
      description:
        "etcd has raised the CORRUPT alarm, and rejects reads and writes. Do not delete any volumes until you know which member differs.",
    }),
  ];
}

/** `bucket` is a histogram bound. It must not be an integer, which Prometheus 2 and 3 format differently. */
function tooSlow(spec: EtcdSpec, histogram: string, bucket: string, ...matchers: string[]): string {
  const inTime = rate(spec, `${histogram}_bucket`, ...matchers, `le="${bucket}"`);
  return `1 - ${inTime} / ignoring (le, grpc_type) ${rate(spec, `${histogram}_count`, ...matchers)} > ${SLOW_SHARE}`;
}

function rate(spec: EtcdSpec, counter: string, ...matchers: string[]): string {
  return `rate(${series(spec, counter, ...matchers)}[${WINDOW}])`;
}

function series(spec: EtcdSpec, metric: string, ...matchers: string[]): string {
  return `${metric}{${[`job="${jobOf(spec)}"`, ...matchers].join(",")}}`;
}
