import {
  type CodedProblem,
  clientServiceName,
  codedProblem,
  type EtcdSpec,
  headlessServiceName,
  terms,
} from "../../config";
import { type KubeCluster, refuse } from "../cluster";
import { claimNames } from "../data";
import { tolerate } from "../ports";

/** The remaining objects of a cluster whose workload is gone. */
export interface Traces {
  services: boolean;
  volumes: boolean;
}

export async function findTraces(cluster: KubeCluster): Promise<Traces> {
  const isThere = async (kind: string, names: string[]) => {
    const found = await Promise.all(names.map((name) => cluster.get("v1", kind, name)));
    return found.some((object) => object !== undefined);
  };
  return {
    services: await isThere("Service", [clientServiceName(cluster.spec), headlessServiceName(cluster.spec)]),
    volumes: await isThere("PersistentVolumeClaim", claimNames(cluster.spec)),
  };
}

/**
 * Reports a problem if the stack's state has a cluster but none of its objects exist, which usually means the wrong
 * context.
 */
export function wrongContextProblem(spec: EtcdSpec, { services, volumes }: Traces): CodedProblem[] {
  if (services || volumes) return [];
  const rule = `${terms().state} has a cluster that does not exist here: there is no ${spec.workload.kind}, Service or PersistentVolumeClaim of ${spec.namespace}/${spec.name}; is this the right context?`;
  const fix = `Set the right context (${terms().context}); if the cluster was deleted on purpose, run ${terms().recreate}`;
  return [codedProblem("ETCD_WRONG_CONTEXT", "name", spec.name, rule, fix)];
}

/** A note if somebody deleted the workload but its volumes exist. */
export function deletedWorkloadNote(spec: EtcdSpec, { volumes }: Traces): string[] {
  if (!volumes) return [];
  return [
    `${spec.workload.kind} ${spec.namespace}/${spec.name} was deleted by somebody, but its volumes are there: the update recreates it with these volumes. If the update fails with "not found", run ${terms().recreate}`,
  ];
}

/** Whether the workload and all its surrounding objects are gone. */
export async function isGone(cluster: KubeCluster): Promise<boolean> {
  if (await cluster.workload()) return false;
  return wrongContextProblem(cluster.spec, await findTraces(cluster)).length > 0;
}

/**
 * Checks a cluster that is in the state. It runs first, because in the wrong context every other check advises creating
 * things.
 */
export async function assertCorrectContext(cluster: KubeCluster): Promise<void> {
  const gone = await isGone(cluster).catch(tolerate("forbidden"));
  refuse(gone ? wrongContextProblem(cluster.spec, { services: false, volumes: false }) : []);
}
