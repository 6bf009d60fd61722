import type { EtcdSpec } from "../../config";
import { type KubeObject, PLAIN, stageOf, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import type { Observation } from "../cluster";
import type { LivePod } from "../ports";
import { hashOf, isFailing, previousSettings, renderStage, sameStage } from "../restarts";
import type { Repair } from "./find";
import { repairRendering, repairStage } from "./restarts";

/**
 * The workload with the repair's CAs and the settings that members ran before the repair. The previous template itself
 * would bring no member back, because it does not trust the certificates. Undefined if the settings have not changed or
 * are unknown. `pods` are the current pods.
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
    .map((pod) => previousSettings(history, pod, next))
    .find((manifest) => manifest !== undefined);
}
