import { type AddedMetadata, mergedMetadata } from "../config";
import { sorted } from "./sorted";
import type { KubeObject } from "./types";

type Fields = Record<string, unknown>;

/**
 * Paths of the template metadata in each kind. The workload renders its own templates, because the pod template is
 * hashed and the volume claim template is immutable.
 */
const TEMPLATES: Record<string, string[]> = {
  Job: ["spec.template.metadata"],
  CronJob: ["spec.jobTemplate.metadata", "spec.jobTemplate.spec.template.metadata"],
  Certificate: ["spec.secretTemplate"],
};

/** Adds labels and annotations to an object and its templates. Existing values take precedence. */
export function withCommonMetadata<T extends KubeObject>(object: T, common: AddedMetadata | undefined): T {
  if (!common) return object;
  const add = (fields: Fields | undefined, [key, ...rest]: string[]): Fields =>
    key === undefined
      ? { ...fields, ...sorted(mergedMetadata(common, fields)) }
      : { ...fields, [key]: add(fields?.[key] as Fields | undefined, rest) };
  const paths = ["metadata", ...(TEMPLATES[object.kind] ?? [])];
  return paths.reduce<Fields>((fields, path) => add(fields, path.split(".")), object) as T;
}

/** Volume claim template: the metadata from the config, as JSON, to tell it apart from what admission adds. */
const RECORD = "pulumi-etcd/common-metadata";

/** The metadata added to a volume claim template, plus the annotation that records it. */
export function withRecord(added: AddedMetadata): AddedMetadata | undefined {
  return mergedMetadata(added) && mergedMetadata(added, { annotations: { [RECORD]: JSON.stringify(sorted(added)) } });
}

/** The metadata that the config added to the volume claim template when this workload was rendered. */
export function recordedClaimMetadata({ spec }: KubeObject): AddedMetadata {
  const { volumeClaimTemplates } = (spec ?? {}) as { volumeClaimTemplates?: { metadata?: AddedMetadata }[] };
  return JSON.parse(volumeClaimTemplates?.[0]?.metadata?.annotations?.[RECORD] ?? "{}") as AddedMetadata;
}
