import type { LiveWorkload } from "../ports";
import type { Cluster } from "./cluster";
import { FatalError } from "./wait";

/** Waits until the workload's controller has seen an applied template. Returns the workload with its new revision. */
export function awaitTemplate(cluster: Cluster): Promise<LiveWorkload> {
  const look = async (): Promise<{ done: LiveWorkload } | string> => {
    const now = await cluster.workload();
    if (!now) throw new FatalError("ETCD_CHANGED_EXTERNALLY", `${cluster.platform.words.workload} is gone`);
    return now.observedGeneration >= now.generation ? { done: now } : "it has not seen them yet";
  };
  return cluster.wait("ETCD_KUBE_ERROR", "the workload's controller to see the new settings", look, { soon: true });
}

/**
 * Throws `FatalError` if the workload's template is not the update's, because a restarted member would start with it.
 * If that cannot be determined yet, returns the reason.
 */
export function refuseForeignTemplate(live: LiveWorkload | undefined, revision: string): string | undefined {
  if (live === undefined) return undefined;
  if (live.observedGeneration < live.generation) return "the workload's controller has not seen its latest change yet";
  if (live.updateRevision === revision) return undefined;
  throw new FatalError(
    "ETCD_CHANGED_EXTERNALLY",
    `${live.kind} ${live.object.metadata.name} has the template ${live.updateRevision} instead of ${revision}: somebody else has changed it; run the update again`,
  );
}
