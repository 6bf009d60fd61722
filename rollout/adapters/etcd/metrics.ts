import { METRICS_PORT } from "../../../config";
import type { MemberStorage, MemberVersions, PodAddress, Vitals } from "../../ports";
import { type Transport, TransportError } from "../transport";
import { EtcdError } from "./error";
import { tryGet } from "./http";

/** The label of this metric is the member's ID. */
const SERVER_ID = /^etcd_server_id\{server_id="([0-9a-f]+)"\} 1$/m;
const SERVER_VERSION = /^etcd_server_version\{server_version="([\d.]+)"\} 1$/m;
const CLUSTER_VERSION = /^etcd_cluster_version\{cluster_version="([\d.]+)"\} 1$/m;
const IS_LEADER = /^etcd_server_is_leader 1$/m;
const APPLIED = /^etcd_server_proposals_applied_total (\S+)$/m;
const REVISION = /^etcd_debugging_mvcc_current_revision (\S+)$/m;
const SNAPSHOTS = /^etcd_snap_fsync_duration_seconds_count (\d+)$/m;
const QUOTA = /^etcd_server_quota_backend_bytes (\S+)$/m;
const DEFRAGMENTATIONS = /^etcd_disk_backend_defrag_duration_seconds_count (\d+)$/m;
/** The answer of /health while an alarm is raised, with or without quorum. */
const ALARM = /"reason":"ALARM (\w+)"/;

/** One call that reads a member's metrics port. The port answers without TLS, even before the member knows a leader. */
interface MetricsCall {
  transport: Transport;
  pod: PodAddress;
  /** Name of the call, for errors. */
  call: string;
  deadlineMs: number;
}

/**
 * The ID of the member, in hexadecimal.
 *
 * @throws EtcdError with code `UNAVAILABLE` if the metrics port cannot be reached, or does not name the member.
 */
export async function identity(transport: Transport, pod: PodAddress, deadlineMs: number): Promise<string> {
  const call = { transport, pod, call: "identity", deadlineMs };
  return idIn(await readMetrics(call), call);
}

/** The state of a member that may refuse every client. Fails like `identity`. */
export async function vitals(transport: Transport, pod: PodAddress, deadlineMs: number): Promise<Vitals> {
  const call = { transport, pod, call: "vitals", deadlineMs };
  const metrics = await readMetrics(call);
  const id = idIn(metrics, call);
  const connection = await transport.connect(pod, METRICS_PORT, deadlineMs);
  const health = await tryGet(connection, pod.host, "/health?serializable=true", deadlineMs);
  return {
    id,
    leads: IS_LEADER.test(metrics),
    version: SERVER_VERSION.exec(metrics)?.[1],
    alarm: ALARM.exec(health?.body ?? "")?.[1],
    applied: Number(APPLIED.exec(metrics)?.[1] ?? 0),
    revision: Number(REVISION.exec(metrics)?.[1] ?? 0),
  };
}

/** The cluster version, which the Status call of older releases does not return, and the number of snapshots. */
export async function metricsVersions(
  transport: Transport,
  pod: PodAddress,
  deadlineMs: number,
): Promise<Pick<MemberVersions, "cluster" | "snapshots">> {
  const metrics = await readMetrics({ transport, pod, call: "versions", deadlineMs });
  return { cluster: CLUSTER_VERSION.exec(metrics)?.[1], snapshots: Number(SNAPSHOTS.exec(metrics)?.[1] ?? 0) };
}

/** The quota, which the Status call of older releases does not return, and the number of defragmentations. */
export async function metricsStorage(
  transport: Transport,
  pod: PodAddress,
  deadlineMs: number,
): Promise<Pick<MemberStorage, "quota" | "defragmentations">> {
  const metrics = await readMetrics({ transport, pod, call: "storage", deadlineMs });
  const quota = Number(QUOTA.exec(metrics)?.[1] ?? 0);
  return {
    ...(quota > 0 && { quota }),
    defragmentations: Number(DEFRAGMENTATIONS.exec(metrics)?.[1] ?? 0),
  };
}

async function readMetrics(call: MetricsCall): Promise<string> {
  const { transport, pod, deadlineMs } = call;
  const connection = await transport.connect(pod, METRICS_PORT, deadlineMs).catch((error: Error) => {
    throw error instanceof TransportError ? unavailable(call, error.message) : error;
  });
  const answer = await tryGet(connection, pod.host, "/metrics", deadlineMs);
  if (answer === undefined) throw unavailable(call, `port ${METRICS_PORT} does not answer`);
  return answer.body;
}

function idIn(metrics: string, call: MetricsCall): string {
  const id = SERVER_ID.exec(metrics)?.[1];
  if (id === undefined) throw unavailable(call, `port ${METRICS_PORT} does not name the member`);
  return id;
}

function unavailable({ pod, call, deadlineMs }: MetricsCall, detail: string): EtcdError {
  return new EtcdError({ member: pod.pod, call, code: "UNAVAILABLE", detail, deadlineMs });
}
