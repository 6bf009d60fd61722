import type { Cluster } from "../cluster";
import { hasNoData } from "../data";
import type { LivePod } from "../ports";

/** Whether a member fails in a way that another template may end. No template brings data back. */
export function isFailing(pod: LivePod): boolean {
  return pod.failure !== undefined && !pod.ready && !pod.terminating && !hasNoData(pod);
}

/** A failing member whose process runs at this moment may vote, or read its database. */
export function isDown(pod: LivePod): boolean {
  return isFailing(pod) && !pod.running;
}

/** Whether nothing is gained by waiting for the present process. */
export function isStuck(pod: LivePod): boolean {
  return isDown(pod) || (isFailing(pod) && pod.failure?.isSidecar === true);
}

/** In this time the kubelet or systemd has made three attempts. */
const DEFINITE_MS = 45_000;

/** Tells a member that cannot start from one that has stumbled. */
export class FailureWatch {
  private readonly since = new Map<string, number>();

  constructor(private readonly cluster: Cluster) {}

  /** Those of these pods that have failed for long enough. A node or a volume may take minutes to come. */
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
