import type { EtcdSpec } from "../../config";
import { type KubeObject, PLAIN, stageOf, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import type { Observation } from "../cluster";
import type { LivePod } from "../ports";
import { formerSettings, hashOf, isFailing, renderStage, sameStage } from "../restarts";
import { type Repair, repairRendering, repairStage } from "./find";

/**
 * The workload with the CAs of a repair, and the settings with which members ran before it. The former template itself would
 * bring no member back, because it distrusts the certificates. Undefined if the settings have not changed, or are not known.
 * `pods`: as they are now.
 */
export function fallbackOf(
  owner: string,
  observation: Observation,
  repair: Repair,
  previous: EtcdSpec | undefined,
  pods: LivePod[],
): KubeObject | undefined {
  const rendering = repairRendering(owner, observation, repair);
  const stage = repairStage(observation, repair);
  const hasOtherSettings = ({ annotations }: LivePod): boolean =>
    sameStage(stageOf(annotations) ?? PLAIN, stage) &&
    annotations[TEMPLATE_HASH] !== hashOf({ ...rendering, trustRevision: annotations[TRUST_REVISION]! }, stage);
  // Once every member has run another release, etcd may have migrated the data.
  const isSafe = ({ revision }: LivePod): boolean =>
    previous?.version === rendering.spec.version ||
    pods.some((pod) => pod.revision === revision) ||
    !pods.some(({ exit, running }) => exit || running);
  const history = { rendering, previous, workload: observation.workload };
  const next = renderStage(rendering, stage, true);
  return observation.pods
    .filter((pod) => !isFailing(pod) && hasOtherSettings(pod) && isSafe(pod))
    .map((pod) => formerSettings(history, pod, next))
    .find((manifest) => manifest !== undefined);
}
