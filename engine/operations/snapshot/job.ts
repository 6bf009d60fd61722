import { type EtcdSpec, keyName } from "../../../config";
import { SNAPSHOT_FOR } from "../../../manifests";
import { DeadlineError, dataSize, FatalError, type KubeCluster, timeFor, URGENT, type Work } from "../../cluster";
import { ANY_FAILURE, type ApiRejection, tolerate } from "../../ports";
import { endSidecars, type Outcome, outcomeOf } from "./job-outcome";
import {
  hasReadyContainer,
  holdUp,
  type LiveJob,
  lastExit,
  ownPods,
  readJob,
  readJobAndPods,
  runningContainer,
} from "./job-pods";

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
  const result = live && resultOf(cluster, live, job);
  return result?.is === "done" && !result.lingers;
}

/** Starts a Job, unless an interrupted update already has, and waits for it to finish. Throws if it fails. */
export async function runJob(cluster: KubeCluster, job: SnapshotJob): Promise<void> {
  let isFirstLook = true;
  await awaitJob(cluster, job.name, job.what, async () => {
    const live = await readJob(cluster, job.name);
    const result = live && resultOf(cluster, live, job);
    // A Job that another update or a failed attempt has left.
    const isLeft = isFirstLook && live && (!result || result.is === "failed");
    if (isLeft) await deleteJob(cluster, job.name);
    isFirstLook = false;
    if (!live) await job.start();
    if (isLeft || !live || !result || live.job.metadata.deletionTimestamp) return "its Job has not started yet";
    if (result.is === "running")
      return job.untilReady && ownPods(live).some(hasReadyContainer)
        ? { done: undefined }
        : notFinished(cluster.spec, job);
    if (result.is === "failed")
      throw new FatalError("ETCD_SNAPSHOT_FAILED", failure(cluster.spec, job, lastExit(live.pods) ?? result));
    if (result.lingers) await endSidecars(cluster, live.job, result.at);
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
    const container = job && runningContainer(ownPods(job));
    if (container === undefined) return undefined;
    return {
      doing: `${what}: the ${container} container is running`,
      longestMs: timeFor(size ?? (await dataSize(cluster))),
    };
  };
  try {
    return await cluster.wait("ETCD_SNAPSHOT_FAILED", what, look, { ...URGENT, work });
  } catch (error) {
    const job =
      error instanceof DeadlineError ? await readJob(cluster, name).catch(tolerate(...ANY_FAILURE)) : undefined;
    const said = job && (await holdUp(cluster, job).catch(tolerate(...ANY_FAILURE)));
    throw said ? new HeldUp(error as DeadlineError, said) : error;
  }
}

/** Deletes Jobs and waits until their pods are gone, because they hold on to their volumes. */
export function removeJob(cluster: KubeCluster, ...names: string[]): Promise<void> {
  const remove = removingJobs(cluster, names);
  const look = async (): Promise<{ done: undefined } | string> => (await remove()) ?? { done: undefined };
  return cluster.wait("ETCD_DELETION_BLOCKED", `Job ${names[0]} to be deleted`, look);
}

/** Returns a poll that deletes those of the Jobs that exist, and says what is not known to be gone yet. */
export function removingJobs(cluster: KubeCluster, names: string[]): () => Promise<string | undefined> {
  let left = names;
  return async () => {
    const found = await Promise.all(left.map((name) => readJobAndPods(cluster, name)));
    await Promise.all(found.map(([job]) => job && deleteJob(cluster, job.metadata.name)));
    left = left.filter((_, index) => found[index]!.flat().some(Boolean));
    const [pod] = found.flatMap(([, pods]) => pods);
    if (!pod) return left[0] && `Job ${left[0]} is still there`;
    return `the pod of a Job is still there. If its node is gone for good: \`kubectl -n ${cluster.spec.namespace} delete pod ${pod.metadata.name} --force\``;
  };
}

async function deleteJob({ ports, spec }: KubeCluster, name: string): Promise<void> {
  await ports.kube.delete("batch/v1", "Job", spec.namespace, name);
}

/** The outcome of a Job; undefined if it belongs to another update, or its result is too old. */
function resultOf({ ports }: KubeCluster, live: LiveJob, { id, freshMs = Infinity }: JobResult): Outcome | undefined {
  if (live.job.metadata.annotations?.[SNAPSHOT_FOR] !== id) return undefined;
  const outcome = outcomeOf(live);
  const age = outcome.is === "done" && outcome.at ? ports.clock.now() - Date.parse(outcome.at) : 0;
  return age <= freshMs ? outcome : undefined;
}

function notFinished({ namespace }: EtcdSpec, { name, advice }: SnapshotJob): string {
  const fact = `Job ${namespace}/${name} has not finished`;
  if (advice === undefined) return fact;
  return `${fact}. \`kubectl -n ${namespace} describe pods -l job-name=${name}\` shows why. If the database is large, raise ${keyName("rollout.stepTimeout")}`;
}

function failure(
  { namespace }: EtcdSpec,
  { name, what, consequence, advice }: SnapshotJob,
  { reason }: { reason: string },
): string {
  const fact = `${what} has failed, so ${consequence}: ${reason}`;
  if (advice === undefined) return fact;
  return `${fact}. \`kubectl -n ${namespace} logs job/${name} --all-containers\` shows more. ${advice}`;
}
