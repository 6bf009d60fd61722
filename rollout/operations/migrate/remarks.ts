import { isMigrated, type KubeCluster, type KubeObservation, oldWorkload } from "../../cluster";
import { chartWarnings } from "./chart";
import { oldSettings } from "./old-settings";

/** What a preview says of the other StatefulSet as long as its members are in the cluster. */
export async function oldSetRemarks(cluster: KubeCluster): Promise<{ notes: string[]; warnings: string[] }> {
  const old = await oldWorkload(cluster.ports.kube, cluster.spec);
  if (!old) return { notes: [], warnings: [] };
  const { notes, warnings } = await oldSettings(cluster, old);
  // Then they leave in this update, and no client or chart has the time to meet both sides.
  return { notes, warnings: cluster.spec.migrate!.removeOld ? [] : [...chartWarnings(old), ...warnings] };
}

export async function oldMembersCause({ cluster, workload }: KubeObservation): Promise<string | undefined> {
  const { spec, ports } = cluster;
  if (isMigrated(workload!, spec)) return undefined;
  const old = await oldWorkload(ports.kube, spec);
  if (old?.replicas && (await cluster.oldPods()).length >= old.replicas) return undefined;
  return `The members of StatefulSet ${spec.migrate!.statefulSet} still vote, but ${old ? "pods of it are missing" : "it is deleted"}: bring them back on their volumes (helm rollback, or kubectl scale)`;
}
