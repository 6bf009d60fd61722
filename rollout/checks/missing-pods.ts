import { type Cluster, DeadlineError, isOnKubernetes, type KubeCluster } from "../cluster";
import { ANY_FAILURE, tolerate } from "../ports";

/** If `run` has waited in vain and a member has no pod, adds the controller's reason to the error. */
export async function withMissingPods<T>(cluster: Cluster, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof DeadlineError) || !isOnKubernetes(cluster)) throw error;
    const reason = await failedCreate(cluster).catch(tolerate(...ANY_FAILURE));
    if (reason) error.message += `\nKubernetes cannot create the pod: ${reason}`;
    throw error;
  }
}

async function failedCreate(cluster: KubeCluster): Promise<string | undefined> {
  const [workload, pods] = await Promise.all([cluster.workload(), cluster.allPods()]);
  if (!workload || pods.length >= workload.replicas) return undefined;
  const events = await cluster.ports.kube.list("v1", "Event", cluster.spec.namespace);
  const failed = events
    .filter(
      ({ reason, involvedObject }) =>
        reason === "FailedCreate" && (involvedObject as { uid?: string }).uid === workload.uid,
    )
    .sort((a, b) => String(a.lastTimestamp).localeCompare(String(b.lastTimestamp)));
  return failed.at(-1)?.message as string | undefined;
}
