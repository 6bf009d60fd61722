import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "./cluster";

/** The Events of an object in the cluster's namespace, newest first. */
export async function eventsOf({ ports, spec }: KubeCluster, uid: string | undefined): Promise<KubeObject[]> {
  const events = await ports.kube.list("v1", "Event", spec.namespace);
  return events
    .filter(({ involvedObject }) => (involvedObject as { uid?: string }).uid === uid)
    .sort((a, b) => String(a.lastTimestamp).localeCompare(String(b.lastTimestamp)))
    .reverse();
}
