import { accountOf, finalStage, type KubeObject, TEMPLATE_HASH } from "../../manifests";
import { contains, isOnKubernetes, type Observation } from "../cluster";
import { type KubePorts, type Ports, tolerate } from "../ports";
import { hasLeftoverAccount } from "../upgrade";
import { hashOf, type Rendering, renderStage } from "./render";

/**
 * Detects a template that differs although its hash annotation matches: either somebody edited it, or an admission
 * policy will change it as soon as the workload is written. The returned observation then lacks the hash on the
 * template and on the pods created from it, so that they count as outdated. Fields that others merely add are not
 * edits.
 *
 * @param isWritten Whether the update writes the workload even if its template and metadata are unchanged.
 */
export async function detectEdits<P extends Ports>(
  observation: Observation<P>,
  rendering: Rendering,
  isWritten = false,
): Promise<Observation<P>> {
  const { cluster, workload, pods } = observation;
  // With GitOps, an edit is indistinguishable from a patch, which every apply would bring back.
  if (!workload || workload.declared || !isOnKubernetes(cluster)) return observation;
  // Members that serve with a leftover service account keep it until they restart anyway.
  const isInUse = pods.some(({ ready, revision }) => ready && revision === workload.updateRevision);
  const hasIdleAccount = !isInUse && hasLeftoverAccount(workload.object, rendering.spec);
  const editedBy = await findEdit(cluster.ports, workload.object, rendering, isWritten || hasIdleAccount);
  if (!editedBy) return observation;
  return {
    ...observation,
    editedBy,
    workload: { ...workload, templateAnnotations: withoutHash(workload.templateAnnotations) },
    pods: pods.map((pod) =>
      pod.revision === workload.updateRevision ? { ...pod, annotations: withoutHash(pod.annotations) } : pod,
    ),
  };
}

/**
 * A field may differ only because the API server converted its unit or added a default. A dry run shows how the API
 * server would store our template.
 */
async function findEdit(
  { kube }: KubePorts,
  live: KubeObject,
  rendering: Rendering,
  isWritten: boolean,
): Promise<Observation["editedBy"]> {
  const stage = finalStage(rendering.spec);
  const hash = hashOf(rendering, stage);
  if (hash === undefined || templateOf(live)?.metadata?.annotations?.[TEMPLATE_HASH] !== hash) return undefined;
  const wanted = renderStage(rendering, stage, false);
  const isIntact = contains(templateOf(live), templateOf(wanted));
  if (isIntact && !isWritten && contains(live.metadata, wanted.metadata)) return undefined;
  // A webhook may reject every dry run. That is no evidence of an edit, and the real apply will report the problem.
  const applied = await kube.apply(wanted, { dryRun: true }).catch(tolerate("invalid", "forbidden"));
  if (applied && isIntact && accountOf(live) && !accountOf(applied)) return "account";
  if (applied === undefined || contains(templateOf(live), templateOf(applied))) return undefined;
  return isIntact ? "admission" : "somebody";
}

function templateOf({ spec }: KubeObject): Partial<KubeObject> | undefined {
  return (spec as { template?: Partial<KubeObject> } | undefined)?.template;
}

function withoutHash({ [TEMPLATE_HASH]: _, ...others }: Record<string, string>): Record<string, string> {
  return others;
}
