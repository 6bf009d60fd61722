import type { LiveWorkload } from "../ports";
import type { Cluster } from "./cluster";
import { changesOf, TemplateChanged } from "./template-changes";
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
 * Throws `TemplateChanged` if the workload's template is not the update's, because a restarted member would start with
 * it. If that cannot be determined yet, returns the reason. `own`: the workload that the update has set, or its revision.
 */
export function refuseForeignTemplate(live: LiveWorkload | undefined, own: LiveWorkload | string): string | undefined {
  if (live === undefined) return undefined;
  if (live.observedGeneration < live.generation) return "the workload's controller has not seen its latest change yet";
  const [revision, before] = typeof own === "string" ? [own] : [own.updateRevision, own];
  if (live.updateRevision === revision) return undefined;
  throw new TemplateChanged(live, changesOf(live, before));
}
