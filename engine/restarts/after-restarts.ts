import { CLIENT_STAGE, PEER_STAGE, type Stage, TEMPLATE_HASH, TRUST_REVISION } from "../../manifests";
import type { Observation } from "../cluster";
import type { LivePod } from "../ports";

/** The parts of a planned member template that later plans need. */
export interface PlannedTemplate {
  hash: string;
  stage: Stage;
  trustRevision?: string | undefined;
}

/** Predicts the observation after members restart with a template: the members in `names`, or else all of them. */
export function afterRestarts(
  observation: Observation,
  { hash, stage, trustRevision }: PlannedTemplate,
  names?: string[],
): Observation {
  // The next leader is not known.
  const { workload, leader: _, ...rest } = observation;
  if (!workload) return observation;
  const marks = {
    [TEMPLATE_HASH]: hash,
    [PEER_STAGE]: stage.peer,
    [CLIENT_STAGE]: stage.client,
    ...(trustRevision && { [TRUST_REVISION]: trustRevision }),
  };
  // After a revert, the members that the failed update never reached already run the target template.
  const isNew = workload.templateAnnotations[TEMPLATE_HASH] !== hash;
  const untouched = (pod: LivePod): LivePod =>
    isNew && pod.annotations[TEMPLATE_HASH] === hash ? { ...pod, revision: workload.updateRevision } : pod;
  const kept = observation.pods.filter(({ name }) => names && !names.includes(name)).map(({ uid }) => uid);
  return {
    ...rest,
    ...(rest.mustRestart && { mustRestart: rest.mustRestart.filter((uid) => kept.includes(uid)) }),
    workload: { ...workload, templateAnnotations: { ...workload.templateAnnotations, ...marks } },
    pods: observation.pods.map((pod) =>
      names && !names.includes(pod.name)
        ? untouched(pod)
        : {
            ...pod,
            ready: true,
            revision: workload.updateRevision,
            annotations: { ...pod.annotations, ...marks },
            currentAnnotations: pod.currentAnnotations ?? pod.annotations,
          },
    ),
  };
}
