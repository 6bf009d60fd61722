import { type PodDefaults, podDefaultsFor, podDefaultsIn, TEMPLATE_HASH } from "../../manifests";
import type { KubeCluster, Observation } from "../cluster";
import { type OfferedDefaults, templateHash } from "./render";

export function offeredDefaults({ release, workload, pods }: Observation): OfferedDefaults | undefined {
  if (release === undefined) return undefined;
  // The observation of an edited template has no hash.
  const own = workload && (workload.templateAnnotations[TEMPLATE_HASH] ?? templateHash(workload.object));
  return { defaults: podDefaultsFor(release), present: [own, ...pods.map((pod) => pod.annotations[TEMPLATE_HASH])] };
}

/** The defaults with which Pulumi must render the workload. `getsNewTemplate`: whether a walk has yet to change it. */
export async function readPodDefaults(cluster: KubeCluster, getsNewTemplate = false): Promise<PodDefaults | undefined> {
  const [workload, release] = await Promise.all([cluster.workload(), cluster.ports.kube.release()]);
  const defaults = workload && !getsNewTemplate ? podDefaultsIn(workload.object) : podDefaultsFor(release);
  return Object.keys(defaults).length > 0 ? defaults : undefined;
}
