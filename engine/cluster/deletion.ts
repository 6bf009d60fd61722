import { type CodedProblem, codedProblem, type EtcdSpec } from "../../config";
import type { LiveWorkload } from "../ports";
import type { Cluster } from "./cluster";
import { Refusal } from "./refusal";
import { overdue } from "./wait";

/** By default, `kubectl delete` gives a pod 30 s to stop. The members of a deleted workload stop at the same time. */
const DELETION_DEADLINE_MS = 45_000;

/** Whether somebody has deleted the workload, but it still exists because its pods are stopping. */
export function isBeingDeleted({ object }: LiveWorkload): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/**
 * Reads the workload. If it is being deleted, waits until it is gone, because any change applied to it would be deleted
 * with it. Throws `Refusal` if the deletion does not finish.
 */
export async function readWorkload(cluster: Cluster): Promise<LiveWorkload | undefined> {
  const first = await cluster.workload();
  if (!first || !isBeingDeleted(first)) return first;
  const what = `${first.kind} ${cluster.spec.namespace}/${cluster.spec.name} to be gone`;
  try {
    const look = async () => {
      const workload = await cluster.workload();
      return workload && isBeingDeleted(workload) ? "it is being deleted" : { done: workload };
    };
    return await cluster.wait("ETCD_DELETION_BLOCKED", what, look, {
      deadlineMs: DELETION_DEADLINE_MS,
      intervalMs: 1000,
    });
  } catch (error) {
    overdue(error);
    throw new Refusal([stuck(cluster.spec, first)]);
  }
}

function stuck({ name, namespace }: EtcdSpec, { kind }: LiveWorkload): CodedProblem {
  const rule = `${kind} ${namespace}/${name} is being deleted by somebody else; a change that is applied to it now would be deleted with it`;
  const fix = `Wait until it is gone, or find out what blocks its deletion (\`kubectl -n ${namespace} get pods\`; metadata.finalizers), then run the update again; its volumes stay`;
  return codedProblem("ETCD_DELETION_BLOCKED", "name", name, rule, fix);
}
