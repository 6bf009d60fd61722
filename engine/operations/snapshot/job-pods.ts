import type { KubeObject } from "../../../manifests";
import type { KubeCluster } from "../../cluster";
import { type ApiRejection, type Listed, type ProgramExit, tolerate } from "../../ports";

interface PodStatus {
  message?: string;
  conditions?: { type: string; status: string; message?: string }[];
  initContainerStatuses?: ContainerStatus[];
  containerStatuses?: ContainerStatus[];
}

interface ContainerStatus {
  name: string;
  ready?: boolean;
  state?: {
    running?: object;
    waiting?: { message?: string };
    terminated?: { exitCode: number; finishedAt?: string };
  };
}

/** How a container has failed. */
export interface Exit extends ProgramExit {
  container: string;
}

export interface LiveJob {
  job: KubeObject;
  /** These may include the pods of a deleted Job with the same name. */
  pods: Listed[];
}

export function readJobAndPods(cluster: KubeCluster, name: string): Promise<[KubeObject | undefined, Listed[]]> {
  const { ports, spec } = cluster;
  return Promise.all([
    cluster.get("batch/v1", "Job", name),
    ports.kube.list("v1", "Pod", spec.namespace, `job-name=${name}`),
  ]);
}

export async function readJob(cluster: KubeCluster, name: string): Promise<LiveJob | undefined> {
  const [job, pods] = await readJobAndPods(cluster, name);
  return job && { job, pods };
}

/** The pods of a Job, without the statuses of containers that admission has injected. */
export function ownPods(live: LiveJob): Listed[] {
  const own = (all: ContainerStatus[] = []): ContainerStatus[] => all.filter((each) => isOwn(live.job, each));
  return attemptsOf(live).map((pod) => {
    const { initContainerStatuses: init, containerStatuses: main, ...rest } = statusOf(pod);
    return { ...pod, status: { ...rest, initContainerStatuses: own(init), containerStatuses: own(main) } };
  });
}

/** How a Job's own containers have ended. Kubernetes takes seconds longer to say so in the Job's status. */
export interface End {
  hasSucceeded: boolean;
  at: string | undefined;
  hasSidecars: boolean;
  stillRuns: boolean;
}

export function endsOf(live: LiveJob): End[] {
  return attemptsOf(live).flatMap((pod) => {
    const { containerStatuses: all = [] } = statusOf(pod);
    const ends = all.filter((each) => isOwn(live.job, each)).map(({ state }) => state?.terminated);
    if (ends.length === 0 || ends.includes(undefined)) return [];
    const stillRuns = !pod.metadata.deletionTimestamp && all.some(({ state }) => !state?.terminated);
    const hasSucceeded = ends.every((end) => end?.exitCode === 0);
    return [{ hasSucceeded, at: ends[0]?.finishedAt, hasSidecars: ends.length < all.length, stillRuns }];
  });
}

function attemptsOf({ job, pods }: LiveJob): Listed[] {
  const { uid } = job.metadata;
  return pods.filter(
    ({ metadata }) => (metadata as { ownerReferences?: { uid: string }[] }).ownerReferences?.[0]?.uid === uid,
  );
}

function isOwn(job: KubeObject, container: ContainerStatus): boolean {
  const { template } = job.spec as { template: { spec: Record<string, { name: string }[] | undefined> } };
  const { initContainers = [], containers = [] } = template.spec;
  return [...initContainers, ...containers].some(({ name }) => name === container.name);
}

/** Whether a pod has got past its init containers. */
export function isRunning(pod: KubeObject): boolean {
  return (statusOf(pod).containerStatuses ?? []).some(({ state }) => state?.running !== undefined);
}

/** Undefined until the scheduler has tried. */
export function isScheduled(pod: KubeObject): boolean | undefined {
  const condition = statusOf(pod).conditions?.find(({ type }) => type === "PodScheduled");
  return condition && condition.status === "True";
}

export function hasReadyContainer(pod: KubeObject): boolean {
  return (statusOf(pod).containerStatuses ?? []).some(({ ready }) => ready);
}

export function runningContainer(pods: Listed[]): string | undefined {
  return pods.flatMap(containersOf).find(({ state }) => state?.running !== undefined)?.name;
}

/** The last container of these pods that has failed. */
export function lastExit(pods: Listed[]): Exit | undefined {
  return pods
    .flatMap((pod) =>
      containersOf(pod).flatMap(({ name }) => (pod.exits?.[name] ? { container: name, ...pod.exits[name] } : [])),
    )
    .at(-1);
}

/** Why a Job is stuck, according to Kubernetes; undefined if no reason is given, or the user may not read Events. */
export async function holdUp({ ports, spec }: KubeCluster, { job, pods }: LiveJob): Promise<ApiRejection | undefined> {
  const conditions = pods.flatMap((pod) => statusOf(pod).conditions ?? []);
  const unscheduled = conditions.find(({ type, status }) => type === "PodScheduled" && status === "False");
  const waiting = pods.flatMap(containersOf).find(({ state }) => state?.waiting?.message);
  const said = unscheduled?.message ?? waiting?.state?.waiting?.message ?? pods.map(statusOf).at(-1)?.message;
  if (said !== undefined) return { text: said };
  const uids = [job, ...pods].map(({ metadata }) => metadata.uid);
  const events = (await ports.kube.list("v1", "Event", spec.namespace).catch(tolerate("forbidden", "not-found"))) ?? [];
  const isWarning = ({ type, involvedObject }: KubeObject) =>
    type === "Warning" && uids.includes((involvedObject as { uid?: string }).uid);
  return events.findLast(isWarning)?.rejection;
}

function statusOf({ status }: KubeObject): PodStatus {
  return (status ?? {}) as PodStatus;
}

function containersOf(pod: KubeObject): ContainerStatus[] {
  const { initContainerStatuses = [], containerStatuses = [] } = statusOf(pod);
  return [...initContainerStatuses, ...containerStatuses];
}
