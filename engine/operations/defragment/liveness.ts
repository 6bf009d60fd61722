import { keyName } from "../../../config";
import { bytes, type Cluster, FatalError, hasKubernetes, type Observation } from "../../cluster";
import { probesLeader, probesProcess } from "../../data";
import { readStorage } from "./storage";

/** How long the `read` and `leader` liveness probes tolerate a defragmentation. */
const TOLERATED_MS = 120_000;

/** A database of this size takes that long on a disk that writes less than 9 MiB/s. */
const LARGE = 1024 ** 3;

/** Warns if Kubernetes may kill a member in the middle of its defragmentation. */
export async function probeWarnings(observation: Observation): Promise<string[]> {
  const { cluster, workload, pods } = observation;
  if (!hasKubernetes(observation) || !workload) return [];
  if (probesProcess(workload)) return [];
  const largest = Math.max(0, ...(await readStorage(cluster, pods)).map(({ sizeInUse }) => sizeInUse));
  if (largest < LARGE) return [];
  return [
    `the liveness probe kills a member whose defragmentation takes more than 2 minutes, as ${bytes(largest)} can on a slow disk. To prevent that, set ${keyName("pod.liveness")}: process in a separate update first`,
  ];
}

/**
 * Called after an unfinished defragmentation. If the liveness probe may be the cause, every retry would kill the member
 * again.
 */
export async function failIfKilledByProbe(cluster: Cluster, member: string, elapsedMs: number): Promise<void> {
  if (elapsedMs < TOLERATED_MS) return;
  const workload = await cluster.workload();
  if (!workload || !probesLeader(workload)) return;
  throw new FatalError(
    "ETCD_MEMBER_NOT_READY",
    `${member} did not finish its defragmentation, and with ${keyName("pod.liveness")}: leader, Kubernetes restarts a member after 2 minutes of that. It answers again, and has its data. Remove ${keyName("maintenance")}, and set ${keyName("settings.defragmentAtStart")}: members then defragment when they restart, before that probe begins`,
  );
}
