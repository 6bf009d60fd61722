import { type EtcdSpec, keyName } from "../../../config";
import { type KubeObject, SNAPSHOT_FOR } from "../../../manifests";
import { DeadlineError, dataSize, FatalError, type KubeCluster, timeFor, type Work } from "../../cluster";
import { ANY_FAILURE, type ApiRejection, tolerate } from "../../ports";
import { endSidecars, type Outcome, outcomeOf } from "./job-outcome";
import { hasReadyContainer, holdUp, lastExit, ownPods, podsOfJob, runningContainer } from "./job-pods";

interface JobResult {
  /** Identifies the task and the update that it belongs to. */
  id: string;
  /** How long the result stays valid. Default: as long as the Job exists. */
  freshMs?: number;
}

/** A Job that reads or writes a snapshot. It replaces a Job of the same name whose result is not valid. */
export interface SnapshotJob extends JobResult {
  name: string;
  /** Such as `the snapshot before the update`. */
  what: string;
  /** The consequence of a failure, such as `no member is restarted`. */
  consequence: string;
  /** What to do after a failure. Absent if the failed Job is deleted, so that nobody can inspect it. */
  advice?: string;
  /** Whether its work is done as soon as its container is ready. */
  untilReady?: boolean;
  start: () => Promise<void>;
}

/** A Job has timed out, and Kubernetes gives a reason. */
export class HeldUp extends DeadlineError {
  constructor(
    { failureCode, message, cause }: DeadlineError,
    readonly rejection: ApiRejection,
  ) {
    super(failureCode, `${message}. Kubernetes says: ${rejection.text}`, { cause });
  }
}

/** Whether a Job has done its work, possibly in an earlier update that was interrupted. */
export async function isDone(cluster: KubeCluster, job: JobResult & Pick<SnapshotJob, "name">): Promise<boolean> {
  const live = await readJob(cluster, job.name);
  const result = live && (await resultOf(cluster, live, job));
  return result?.is === "done" && !result.lingers;
}

/** Starts a Job, unless an interrupted update already has, and waits for it to finish. Throws if it fails. */
export async function runJob(cluster: KubeCluster, job: SnapshotJob): Promise<void> {
  await cluster.retry(job.what, async () => {
    const left = await readJob(cluster, job.name);
    const result = left && (await resultOf(cluster, left, job));
    // Delete a Job left by another update or by a failed attempt.
    if (left && (!result || result.is === "failed")) await deleteJob(cluster, job.name);
  });
  await awaitJob(cluster, job.name, job.what, async () => {
    const live = await readJob(cluster, job.name);
    if (!live) await job.start();
    const result = live && (await resultOf(cluster, live, job));
    if (!live || !result || live.metadata.deletionTimestamp) return "its Job has not started yet";
    if (result.is === "running") {
      const isReady = job.untilReady && (await ownPods(cluster, live)).some(hasReadyContainer);
      return isReady ? { done: undefined } : notFinished(cluster.spec, job);
    }
    if (result.is === "failed")
      throw new FatalError("ETCD_SNAPSHOT_FAILED", await failure(cluster, job, result.reason));
    if (result.lingers) await endSidecars(cluster, live, result.at);
    return { done: undefined };
  });
}

/**
 * Waits for a result of a Job. On a timeout, the error quotes the reason that Kubernetes gives. `size`: the size of the
 * data that the Job processes, if that is not the members' data.
 */
export async function awaitJob<T>(
  cluster: KubeCluster,
  name: string,
  what: string,
  look: () => Promise<{ done: T } | string>,
  size?: number,
): Promise<T> {
  const work = async (): Promise<Work | undefined> => {
    const job = await readJob(cluster, name);
    const container = job && runningContainer(await ownPods(cluster, job));
    if (container === undefined) return undefined;
    return {
      doing: `${what}: the ${container} container is running`,
      longestMs: timeFor(size ?? (await dataSize(cluster))),
    };
  };
  try {
    return await cluster.wait("ETCD_SNAPSHOT_FAILED", what, look, { work });
  } catch (error) {
    const job =
      error instanceof DeadlineError ? await readJob(cluster, name).catch(tolerate(...ANY_FAILURE)) : undefined;
    const said = job && (await holdUp(cluster, job).catch(tolerate(...ANY_FAILURE)));
    throw said ? new HeldUp(error as DeadlineError, said) : error;
  }
}

/** Deletes Jobs and waits until their pods are gone, because they hold on to their volumes. */
export function removeJob(cluster: KubeCluster, ...names: string[]): Promise<void> {
  return cluster.wait("ETCD_DELETION_BLOCKED", `Job ${names[0]} to be deleted`, async () => {
    const jobs = await Promise.all(names.map((name) => readJob(cluster, name)));
    for (const job of jobs) if (job) await deleteJob(cluster, job.metadata.name);
    const [pod] = (await Promise.all(names.map((name) => podsOfJob(cluster, name)))).flat();
    if (!pod) return { done: undefined };
    return `its pod is still there. If its node is gone for good: \`kubectl -n ${cluster.spec.namespace} delete pod ${pod.metadata.name} --force\``;
  });
}

export function readJob(cluster: KubeCluster, name: string): Promise<KubeObject | undefined> {
  return cluster.get("batch/v1", "Job", name);
}

async function deleteJob({ ports, spec }: KubeCluster, name: string): Promise<void> {
  await ports.kube.delete("batch/v1", "Job", spec.namespace, name);
}

/** The outcome of a Job; undefined if it belongs to another update, or its result is too old. */
async function resultOf(
  cluster: KubeCluster,
  live: KubeObject,
  { id, freshMs = Infinity }: JobResult,
): Promise<Outcome | undefined> {
  if (live.metadata.annotations?.[SNAPSHOT_FOR] !== id) return undefined;
  const outcome = await outcomeOf(cluster, live);
  const age = outcome.is === "done" && outcome.at ? cluster.ports.clock.now() - Date.parse(outcome.at) : 0;
  return age <= freshMs ? outcome : undefined;
}

function notFinished({ namespace }: EtcdSpec, { name, advice }: SnapshotJob): string {
  const fact = `Job ${namespace}/${name} has not finished`;
  if (advice === undefined) return fact;
  return `${fact}. \`kubectl -n ${namespace} describe pods -l job-name=${name}\` shows why. If the database is large, raise ${keyName("rollout.stepTimeout")}`;
}

async function failure(
  cluster: KubeCluster,
  { name, what, consequence, advice }: SnapshotJob,
  reason: string,
): Promise<string> {
  const { namespace } = cluster.spec;
  const said = lastExit(await podsOfJob(cluster, name))?.reason ?? reason;
  const fact = `${what} has failed, so ${consequence}: ${said}`;
  if (advice === undefined) return fact;
  return `${fact}. \`kubectl -n ${namespace} logs job/${name} --all-containers\` shows more. ${advice}`;
}
