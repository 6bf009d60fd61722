import type { KubeObject } from "../../../manifests";
import type { KubeCluster } from "../../cluster";
import { endsOf, type LiveJob } from "./job-pods";

/** Annotates a Job that a sidecar kept from completing with the time when its own containers succeeded (RFC 3339). */
const FINISHED_AT = "pulumi-etcd/finished-at";

interface JobStatus {
  completionTime?: string;
  conditions?: { type: string; status: string; message?: string }[];
}

/** `lingers`: its work is done, but its pod may still run. */
export type Outcome =
  { is: "running" } | { is: "done"; at: string | undefined; lingers?: boolean } | { is: "failed"; reason: string };

/** Evaluates a Job by its own containers only. A sidecar injected by a mesh may run forever, or fail. */
export function outcomeOf(live: LiveJob): Outcome {
  const { job } = live;
  const noted = job.metadata.annotations?.[FINISHED_AT];
  if (noted || conditionOf(job, "Complete")) return { is: "done", at: noted ?? statusOf(job).completionTime };
  const ends = endsOf(live);
  const success = ends.find(({ hasSucceeded }) => hasSucceeded);
  if (success) return { is: "done", at: success.at, lingers: success.hasSidecars };
  // Kubernetes starts the next attempt only when the whole pod has ended.
  const reason = ends.some(({ stillRuns }) => stillRuns) ? "its container has failed" : failureOf(job);
  return reason === undefined ? { is: "running" } : { is: "failed", reason };
}

/**
 * Ends the pod of a Job whose work is done, because a running pod keeps its volumes from being attached to other nodes.
 * The Job is kept, suspended, so that an interrupted update can see that it succeeded.
 */
export async function endSidecars({ ports }: KubeCluster, job: KubeObject, at: string | undefined): Promise<void> {
  const { name, namespace } = job.metadata;
  const annotations = { [FINISHED_AT]: at ?? new Date(ports.clock.now()).toISOString() };
  await ports.kube.apply(
    { apiVersion: "batch/v1", kind: "Job", metadata: { name, namespace, annotations }, spec: { suspend: true } },
    { fieldManager: "pulumi-etcd-job" },
  );
}

/** Why Kubernetes has marked a Job as failed; undefined if it has not. */
export function failureOf(job: KubeObject): string | undefined {
  const failed = conditionOf(job, "Failed");
  return failed && (failed.message ?? "its Job has failed");
}

function conditionOf(job: KubeObject, type: string): { message?: string } | undefined {
  return statusOf(job).conditions?.find((condition) => condition.type === type && condition.status === "True");
}

function statusOf({ status }: KubeObject): JobStatus {
  return (status ?? {}) as JobStatus;
}
