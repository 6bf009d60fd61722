import { isDeepStrictEqual } from "node:util";
import { type AddedMetadata, claimTemplateMetadata, type EtcdSpec } from "../../config";
import { DATA_VOLUME, type KubeObject, recordedClaimMetadata } from "../../manifests";
import type { LiveWorkload } from "../ports";

interface ClaimTemplate {
  metadata: { name: string; labels?: Record<string, string> };
  spec: { resources: { requests: { storage: string } }; storageClassName?: string };
}

function claimTemplate({ object }: LiveWorkload): ClaimTemplate | undefined {
  const { volumeClaimTemplates = [] } = (object.spec ?? {}) as { volumeClaimTemplates?: ClaimTemplate[] };
  return volumeClaimTemplates.find(({ metadata }) => metadata.name === DATA_VOLUME);
}

/**
 * The storage that Kubernetes provisions for new members, or undefined on hosts. It comes from the first spec, because
 * a workload's volume claim templates are immutable.
 */
export function templateStorage(workload: LiveWorkload): EtcdSpec["storage"] | undefined {
  const template = claimTemplate(workload);
  if (!template) return undefined;
  const { resources, storageClassName: className } = template.spec;
  return { size: resources.requests.storage, ...(className !== undefined && { className }) };
}

/** The spec with the storage settings of the live workload. */
export function withTemplateStorage(spec: EtcdSpec, workload: LiveWorkload | undefined): EtcdSpec {
  const storage = workload && templateStorage(workload);
  return storage ? withClaimTemplate({ ...spec, storage }, recordedClaimMetadata(workload.object)) : spec;
}

/** A spec whose volume claim template is rendered with these labels and annotations. */
export function withClaimTemplate(spec: EtcdSpec, claimTemplate: AddedMetadata): EtcdSpec {
  return isDeepStrictEqual(claimTemplateMetadata(spec), claimTemplate) ? spec : { ...spec, claimTemplate };
}

/** Whether the controller would create PVCs with a `commonMetadata` that differs from the current config. */
export function hasOutdatedClaimMetadata({ object }: LiveWorkload, { commonMetadata, claims }: EtcdSpec): boolean {
  return !isDeepStrictEqual(recordedClaimMetadata(object), claimTemplateMetadata({ commonMetadata, claims }));
}

/** A PVC as the workload's controller would create it, but with a different StorageClass and size. */
export function claimFromTemplate(
  workload: LiveWorkload,
  name: string,
  { size, className }: EtcdSpec["storage"],
): KubeObject {
  const { metadata, spec } = claimTemplate(workload)!;
  const { selector } = workload.object.spec as { selector: { matchLabels: Record<string, string> } };
  // Drop the template's original `commonMetadata`. The port adds the current one.
  const { labels: first = {} } = recordedClaimMetadata(workload.object);
  const others = Object.entries(metadata.labels ?? {}).filter(([key]) => !Object.hasOwn(first, key));
  const labels = { ...Object.fromEntries(others), ...selector.matchLabels };
  const { namespace } = workload.object.metadata;
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, namespace: namespace!, labels },
    spec: { ...spec, resources: { requests: { storage: size } }, storageClassName: className },
  };
}
