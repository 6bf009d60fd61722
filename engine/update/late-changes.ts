import type { State } from "../action";
import { awaitSharedFields, sharedManagers } from "../checks";
import { type Cluster, isOnKubernetes, lateChange, pruneBundle, TemplateChanged, watchersOf } from "../cluster";
import type { LiveWorkload } from "../ports";

/* How the end of an update deals with other tools that change the members' template. */

/** Leaves a stamp that came after the last restart to the next update. Throws `TemplateChanged` for any other change. */
export function withoutLateStamps(state: State): State {
  const { observation } = state;
  const { workload, pods } = observation;
  const late = lateChange(workload, pods);
  if (!late || !workload) return state;
  if (!late.isStamp) throw new TemplateChanged(workload, late.changes);
  const stamped = pods.map((pod) => (late.pods.includes(pod) ? { ...pod, revision: workload.updateRevision } : pod));
  return { ...state, observation: { ...observation, pods: stamped } };
}

/** Call this when every member runs the final template. */
export async function tidyUp(cluster: Cluster, workload: LiveWorkload | undefined): Promise<void> {
  // Pulumi's apply would remove a stamp that kubectl has added during the restarts, which the members have by now.
  if (workload && isOnKubernetes(cluster) && sharedManagers(workload.object)) await awaitSharedFields(cluster);
  if (!cluster.spec.tls) return;
  // Removing unused revisions changes the ConfigMap, for which such a tool would ask for another rolling restart.
  if (!workload || watchersOf(workload.object).length === 0) await pruneBundle(cluster);
}
