import type { EtcdSpec } from "../../../config";
import { type KubeObject, SNAPSHOT_FOR } from "../../../manifests";
import { DeadlineError, dataSize, FatalError, type KubeCluster, timeFor, type Work } from "../../cluster";
import { holdUp, lastExit, podsOfJob, runningContainer } from "./job-pods";

interface JobStatus {
  completionTime?: string;
  conditions?: { type: string; status: string; message?: string }[];
}

interface JobResult {
  /** What it is, and for which update. */
  id: string;
  /** For how long it counts, in milliseconds. Default: as long as the Job exists. */
  freshMs?: number;
}

/** A Job that reads or writes a snapshot. It replaces one of the same name whose result does not count. */
export interface SnapshotJob extends JobResult {
  name: string;
  /** Such as `the snapshot before the update`. */
  what: string;
  /** What follows if it fails, such as `no member is restarted`, and what to do then. */
  consequence: string;
  advice: string;
  start: () => Promise<void>;
}

/** Whether a Job has done its work, also in an earlier update that was interrupted. */
export async function isDone(cluster: KubeCluster, job: JobResult & Pick<SnapshotJob, "name">): Promise<boolean> {
  const live = await readJob(cluster, job.name);
  return live !== undefined && counts(cluster, live, job) && conditionOf(live, "Complete") !== undefined;
}

/** Starts a Job, unless an interrupted update has started it, and waits for its end. Throws if it fails. */
export async function runJob(cluster: KubeCluster, job: SnapshotJob): Promise<void> {
  await cluster.retry(job.what, async () => {
    const left = await readJob(cluster, job.name);
    // Of another update, or of an attempt that failed.
    if (left && (!counts(cluster, left, job) || conditionOf(left, "Failed"))) await deleteJob(cluster, job.name);
  });
  await awaitJob(cluster, job.name, job.what, async () => {
    const live = await readJob(cluster, job.name);
    if (!live) await job.start();
    if (!live || !counts(cluster, live, job) || live.metadata.deletionTimestamp) return "its Job has not started yet";
    const failed = failureOf(live);
    if (failed !== undefined) throw new FatalError(await failure(cluster, job, failed));
    return conditionOf(live, "Complete") ? { done: undefined } : notFinished(cluster.spec, job);
  });
}

/**
 * Waits for something that a Job does. If the time runs out, the error quotes what Kubernetes says. `size`: of the data that
 * it works on, if that is not the members'.
 */
export async function awaitJob<T>(
  cluster: KubeCluster,
  name: string,
  what: string,
  look: () => Promise<{ done: T } | string>,
  size?: number,
): Promise<T> {
  const work = async (): Promise<Work | undefined> => {
    const container = runningContainer(await podsOfJob(cluster, name));
    if (container === undefined) return undefined;
    return { doing: `${what}: the container ${container} runs`, longestMs: timeFor(size ?? (await dataSize(cluster))) };
  };
  try {
    return await cluster.wait(what, look, { work });
  } catch (error) {
    const job = error instanceof DeadlineError ? await readJob(cluster, name).catch(() => undefined) : undefined;
    const said = job && (await holdUp(cluster, job).catch(() => undefined));
    throw said ? new DeadlineError(`${(error as Error).message}. Kubernetes says: ${said}`) : error;
  }
}

/** Deletes a Job, and waits for the end of its pods: as long as these exist, they keep their volumes. */
export function removeJob(cluster: KubeCluster, name: string): Promise<void> {
  return cluster.wait(`Job ${name} to be deleted`, async () => {
    if (await readJob(cluster, name)) await deleteJob(cluster, name);
    const [pod] = await podsOfJob(cluster, name);
    if (!pod) return { done: undefined };
    return `its pod is still there. If its node is gone for good: kubectl -n ${cluster.spec.namespace} delete pod ${pod.metadata.name} --force`;
  });
}

/** Why a Job has failed; undefined if it has not. */
export function failureOf(job: KubeObject): string | undefined {
  const failed = conditionOf(job, "Failed");
  return failed && (failed.message ?? "its Job has failed");
}

export function readJob(cluster: KubeCluster, name: string): Promise<KubeObject | undefined> {
  return cluster.get("batch/v1", "Job", name);
}

async function deleteJob({ ports, spec }: KubeCluster, name: string): Promise<void> {
  await ports.kube.delete("batch/v1", "Job", spec.namespace, name);
}

function counts(
  { ports }: KubeCluster,
  { metadata, status }: KubeObject,
  { id, freshMs = Infinity }: JobResult,
): boolean {
  const { completionTime } = (status ?? {}) as JobStatus;
  const age = completionTime === undefined ? 0 : ports.clock.now() - Date.parse(completionTime);
  return metadata.annotations?.[SNAPSHOT_FOR] === id && age <= freshMs;
}

function conditionOf({ status }: KubeObject, type: string) {
  const { conditions = [] } = (status ?? {}) as JobStatus;
  return conditions.find((condition) => condition.type === type && condition.status === "True");
}

function notFinished({ namespace }: EtcdSpec, { name }: SnapshotJob): string {
  return `Job ${namespace}/${name} has not finished. \`kubectl -n ${namespace} describe pods -l job-name=${name}\` shows why. If the database is large, raise etcd:rollout.stepTimeout`;
}

async function failure(
  cluster: KubeCluster,
  { name, what, consequence, advice }: SnapshotJob,
  reason: string,
): Promise<string> {
  const { namespace } = cluster.spec;
  const said = lastExit(await podsOfJob(cluster, name).catch(() => []))?.reason ?? reason;
  return `${what} has failed, so ${consequence}: ${said}. \`kubectl -n ${namespace} logs job/${name} --all-containers\` shows more. ${advice}`;
}
