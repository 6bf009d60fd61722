import { type Cluster, DeadlineError, eventsOf, isOnKubernetes, type KubeCluster } from "../cluster";
import { ANY_FAILURE, tolerate } from "../ports";
import { clockSkew } from "./clock-skew";

/** Adds possible causes to an error: a pod that Kubernetes cannot create, or clock skew. */
export async function explainFailure(cluster: Cluster, error: unknown): Promise<unknown> {
  if (!(error instanceof Error)) return error;
  const hasWaited = error instanceof DeadlineError && isOnKubernetes(cluster);
  const reason = hasWaited && (await failedCreate(cluster).catch(tolerate(...ANY_FAILURE)));
  if (reason) error.message += `\nKubernetes cannot create the pod: ${reason}`;
  const skew = await clockSkew(cluster.ports).catch(tolerate(...ANY_FAILURE));
  if (skew) error.message += `\n${skew.text}`;
  return error;
}

async function failedCreate(cluster: KubeCluster): Promise<string | undefined> {
  const [workload, pods] = await Promise.all([cluster.workload(), cluster.allPods()]);
  if (!workload || pods.length >= workload.replicas) return undefined;
  const failed = (await eventsOf(cluster, workload.uid)).find(({ reason }) => reason === "FailedCreate");
  return failed?.message as string | undefined;
}
