import { bytes, hasKubernetes, type Observation } from "../../cluster";
import { livenessOf } from "../../data";
import { readStorage } from "./storage";

/** A disk that writes less than 9 MiB/s needs the 2 minutes of the probe for this. */
const LARGE = 1024 ** 3;

/** The warning that Kubernetes may kill a member in the middle of its defragmentation. */
export async function probeWarnings(observation: Observation): Promise<string[]> {
  const { cluster, workload, pods } = observation;
  if (!hasKubernetes(observation) || !workload || livenessOf(workload) === "process") return [];
  const largest = Math.max(0, ...(await readStorage(cluster, pods)).map(({ sizeInUse }) => sizeInUse));
  if (largest < LARGE) return [];
  return [
    `the liveness probe kills a member whose defragmentation takes more than 2 minutes, as ${bytes(largest)} can on a slow disk. To prevent that, set etcd:pod.liveness: process in an update before this one`,
  ];
}
