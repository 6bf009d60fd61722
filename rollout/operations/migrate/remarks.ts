import { type KubeCluster, oldWorkload } from "../../cluster";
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
