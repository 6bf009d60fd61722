import type { Cluster } from "../cluster";
import { hasNoData } from "../data";
import type { LivePod } from "../ports";

/** Whether a member is failing in a way that a different template might fix. No template can bring back lost data. */
export function isFailing(pod: LivePod): boolean {
  return pod.failure !== undefined && !pod.ready && !pod.terminating && !hasNoData(pod);
}

/** Excludes a failing member whose process is running right now, since it may be voting or reading its database. */
export function isDown(pod: LivePod): boolean {
  return isFailing(pod) && !pod.running;
}

/** Whether there is no point in waiting for the current process. */
export function isStuck(pod: LivePod): boolean {
  return isDown(pod) || (isFailing(pod) && pod.failure?.isSidecar === true);
}

/** Long enough for the kubelet or systemd to make three attempts. */
const DEFINITE_MS = 45_000;

/** Distinguishes a member that cannot start from one with a transient failure. */
export class FailureWatch {
  private readonly since = new Map<string, number>();

  constructor(private readonly cluster: Cluster) {}

  /**
   * Returns the pods that have been failing for long enough. Ignores waits for a node or volume, which can take
   * minutes.
   */
  definite(pods: LivePod[]): LivePod[] {
    const now = this.cluster.ports.clock.monotonic();
    return pods.filter((pod) => {
      if (!isStuck(pod) || pod.failure?.kind === "node" || pod.failure?.kind === "volume") return false;
      const key = `${pod.name} ${pod.uid}`;
      const since = this.since.get(key) ?? now;
      this.since.set(key, since);
      return now - since >= DEFINITE_MS;
    });
  }
}
