import { bytes, type Cluster, FatalError, hasKubernetes, type Observation } from "../../cluster";
import { livenessOf, probesLeader } from "../../data";
import { readStorage } from "./storage";

/** How long the probes `read` and `leader` let a member defragment. */
const TOLERATED_MS = 120_000;

/** A disk that writes less than 9 MiB/s needs that long for this. */
const LARGE = 1024 ** 3;

/** The warning that Kubernetes may kill a member in the middle of its defragmentation. */
export async function probeWarnings(observation: Observation): Promise<string[]> {
  const { cluster, workload, pods } = observation;
  if (!hasKubernetes(observation) || !workload) return [];
  if (livenessOf(workload) === "process" && !probesLeader(workload)) return [];
  const largest = Math.max(0, ...(await readStorage(cluster, pods)).map(({ sizeInUse }) => sizeInUse));
  if (largest < LARGE) return [];
  return [
    `the liveness probe kills a member whose defragmentation takes more than 2 minutes, as ${bytes(largest)} can on a slow disk. To prevent that, set etcd:pod.liveness: process in an update before this one`,
  ];
}

/** For a defragmentation that ended unfinished. If the probe can be the cause, each further attempt would kill the member again. */
export async function failIfKilledByProbe(cluster: Cluster, member: string, elapsedMs: number): Promise<void> {
  if (elapsedMs < TOLERATED_MS) return;
  const workload = await cluster.workload();
  if (!workload || !probesLeader(workload)) return;
  throw new FatalError(
    "ETCD_MEMBER_NOT_READY",
    `${member} did not finish its defragmentation, and with etcd:pod.liveness: leader, Kubernetes restarts a member after 2 minutes of that. It answers again, and has its data. Remove etcd:maintenance, and set etcd:settings.defragmentAtStart: members then defragment when they restart, before that probe begins`,
  );
}
