import type { EtcdSpec } from "../../config";
import type { UpdateRequest } from "../action";
import { Cluster, type KubeCluster } from "../cluster";
import { type Attempt, deleteReplaced, findAttempt, setStoppedWorkload, startOver } from "../operations/create";
import type { KubePorts } from "../ports";
import { Execution } from "./execution";
import { overriding } from "./overriding";
import { Planner } from "./planner";

/**
 * The cluster as an update sees it after a failed install. The workload is in Pulumi's state, so it cannot be deleted.
 * This view hides it, along with the PVCs to be discarded, so that the update takes the usual steps for a new cluster.
 */
function asNew(ports: KubePorts, spec: EtcdSpec, { discarded, seed }: Attempt): KubeCluster {
  const claims = [...discarded.map(({ claim }) => claim), ...(seed?.trials ?? [])];
  const kube = overriding(ports.kube, {
    async get(...place) {
      const found = await ports.kube.get(...place);
      return claims.some(({ metadata }) => metadata.uid === found?.metadata.uid) ? undefined : found;
    },
    workload: async (place) => (place.name === spec.name ? undefined : ports.kube.workload(place)),
    pods: async (place) => (place.name === spec.name ? [] : ports.kube.pods(place)),
  });
  return new Cluster({ ...withoutMember(ports, seed?.learner?.id), kube }, spec);
}

/** Hides the learner of a failed migration, which the update removes before it adds the next one. */
export function withoutMember(ports: KubePorts, id: string | undefined): KubePorts {
  if (id === undefined) return ports;
  const etcd = overriding(ports.etcd, {
    memberList: async (...call) => (await ports.etcd.memberList(...call)).filter((member) => member.id !== id),
  });
  return { ...ports, etcd };
}

/** Creates the planner for the preview of either half. */
export async function planAhead(
  ports: KubePorts,
  request: UpdateRequest,
  previous: EtcdSpec | undefined,
): Promise<{ planner: Planner; attempt?: Attempt }> {
  const cluster = new Cluster(ports, request.spec);
  const attempt = await findAttempt(cluster, request, previous);
  if (!attempt) return { planner: new Planner(cluster, request, previous) };
  return { planner: new Planner(asNew(ports, request.spec, attempt), request, undefined), attempt };
}

/**
 * Runs one half of the update. If `check` has found a failed install and it is still there, the half runs as for a new
 * cluster. `clears` says whether this half replaces the members.
 */
export async function runAfterFailedCreation<T>(
  execution: Execution,
  clears: boolean,
  run: (execution: Execution) => Promise<T>,
): Promise<T> {
  const { request, previous, journal } = execution;
  const cluster = execution.cluster as KubeCluster;
  const attempt = request.startsOver && (await cluster.despiteOutage(() => findAttempt(cluster, request, previous)));
  if (!attempt) return run(execution);
  if (clears && attempt.seed) {
    // In this case `startOver` really deletes the workload, and the update creates a new one.
    await execution.do(startOver, attempt);
    return run(execution);
  }
  const anew = new Execution(asNew(cluster.ports, cluster.spec, attempt), request, undefined, journal);
  if (clears) await anew.do(startOver, attempt);
  const result = await run(anew);
  if (!clears) return result;
  await setStoppedWorkload(anew, attempt);
  await deleteReplaced(cluster, attempt);
  return result;
}
