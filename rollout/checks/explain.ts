import { type Cluster, DeadlineError, eventsOf, isOnKubernetes, type KubeCluster } from "../cluster";
import { splitAdvice } from "../members";
import { ANY_FAILURE, tolerate } from "../ports";
import { clockSkew } from "./clock-skew";

const explained = new WeakSet<Error>();

/** Adds to an error what may be its cause: a pod that Kubernetes cannot create, members that are cut off, or a wrong clock. */
export async function explainFailure(cluster: Cluster, error: unknown): Promise<unknown> {
  if (!(error instanceof Error) || explained.has(error)) return error;
  explained.add(error);
  const hasWaited = error instanceof DeadlineError && isOnKubernetes(cluster);
  const reason = hasWaited && (await failedCreate(cluster).catch(tolerate(...ANY_FAILURE)));
  if (reason) error.message += `\nKubernetes cannot create the pod: ${reason}`;
  const advice = error instanceof DeadlineError && (await splitAdvice(cluster).catch(tolerate(...ANY_FAILURE)));
  if (advice) error.message += `\n${advice}`;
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
