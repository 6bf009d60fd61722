import { isDeepStrictEqual } from "node:util";
import { type PodDefaults, podDefaultsFor, podDefaultsIn, TEMPLATE_HASH } from "../../manifests";
import type { KubeCluster, Observation } from "../cluster";
import { type OfferedDefaults, templateHash } from "./render";

export function offeredDefaults({ release, workload, pods }: Observation): OfferedDefaults | undefined {
  if (release === undefined) return undefined;
  // `detectEdits` removes the hash of an edited template from the observation, so fall back to the object.
  const own = workload && (workload.templateAnnotations[TEMPLATE_HASH] ?? templateHash(workload.object));
  const all = [...(workload ? [workload.templateAnnotations] : []), ...pods.map((pod) => pod.annotations)];
  const defaults = podDefaultsFor(release);
  const present = all.map(podDefaultsIn).filter((each) => !isDeepStrictEqual(each, defaults));
  return { defaults, present, hashes: [own, ...all.map((annotations) => annotations[TEMPLATE_HASH])] };
}

/** The defaults with which Pulumi must render the workload: as it is now, and after an update has set a new template. */
export async function readPodDefaults(
  cluster: KubeCluster,
): Promise<{ now: PodDefaults | undefined; next: PodDefaults }> {
  const [workload, release] = await Promise.all([cluster.workload(), cluster.ports.kube.release()]);
  const next = podDefaultsFor(release);
  return { now: workload ? podDefaultsIn(workload.templateAnnotations) : next, next };
}
