import { finalStage, type KubeObject, TEMPLATE_HASH } from "../../manifests";
import { contains, isOnKubernetes, type Observation } from "../cluster";
import { type KubePorts, type Ports, tolerate } from "../ports";
import { hashOf, type Rendering, renderStage } from "./render";

/**
 * Returns the observation, and handles a template that somebody edited without changing its hash annotation: the hash
 * is removed from the template and from the pods that were created from it, so that they count as different. Fields
 * that others only add are no edit.
 */
export async function detectEdits<P extends Ports>(
  observation: Observation<P>,
  rendering: Rendering,
): Promise<Observation<P>> {
  const { cluster, workload, pods } = observation;
  if (!workload || !isOnKubernetes(cluster) || !(await isEdited(cluster.ports, workload.object, rendering)))
    return observation;
  return {
    ...observation,
    workload: { ...workload, templateAnnotations: withoutHash(workload.templateAnnotations) },
    pods: pods.map((pod) =>
      pod.revision === workload.updateRevision ? { ...pod, annotations: withoutHash(pod.annotations) } : pod,
    ),
  };
}

/**
 * If a field differs, the API server may only have written it in another unit or added a default. A dry run shows how
 * it would write our template.
 */
async function isEdited({ kube }: KubePorts, live: KubeObject, rendering: Rendering): Promise<boolean> {
  const stage = finalStage(rendering.spec);
  const hash = hashOf(rendering, stage);
  if (hash === undefined || templateOf(live)?.metadata?.annotations?.[TEMPLATE_HASH] !== hash) return false;
  const wanted = renderStage(rendering, stage, false);
  if (contains(templateOf(live), templateOf(wanted))) return false;
  // A webhook may refuse every dry run. That shows no edit, and the real apply reports the problem.
  const applied = await kube.apply(wanted, { dryRun: true }).catch(tolerate("invalid", "forbidden"));
  return applied !== undefined && !contains(templateOf(live), templateOf(applied));
}

interface Template {
  metadata?: { annotations?: Record<string, string> };
}

function templateOf({ spec }: KubeObject): Template | undefined {
  return (spec as { template?: Template } | undefined)?.template;
}

function withoutHash({ [TEMPLATE_HASH]: _, ...others }: Record<string, string>): Record<string, string> {
  return others;
}
