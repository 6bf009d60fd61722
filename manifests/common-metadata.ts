import { type AddedMetadata, mergedMetadata } from "../config";
import { sorted } from "./sorted";
import type { KubeObject } from "./types";

type Fields = Record<string, unknown>;

/**
 * Where a kind has the metadata of the objects that controllers make from it. The workload renders its templates itself, because
 * one is hashed and the other is immutable.
 */
const TEMPLATES: Record<string, string[]> = {
  Job: ["spec.template.metadata"],
  CronJob: ["spec.jobTemplate.metadata", "spec.jobTemplate.spec.template.metadata"],
  Certificate: ["spec.secretTemplate"],
};

/** Adds labels and annotations to an object and its templates. Those that it has already take precedence. */
export function withCommonMetadata<T extends KubeObject>(object: T, common: AddedMetadata | undefined): T {
  if (!common) return object;
  const add = (fields: Fields | undefined, [key, ...rest]: string[]): Fields =>
    key === undefined
      ? { ...fields, ...sorted(mergedMetadata(common, fields)) }
      : { ...fields, [key]: add(fields?.[key] as Fields | undefined, rest) };
  const paths = ["metadata", ...(TEMPLATES[object.kind] ?? [])];
  return paths.reduce<Fields>((fields, path) => add(fields, path.split(".")), object) as T;
}

/** Claim template: what the config has added to it, as JSON. That tells it from the additions of admission. */
const RECORD = "pulumi-etcd/common-metadata";

/** The additions to a claim template, with their record. */
export function withRecord(added: AddedMetadata): AddedMetadata | undefined {
  return mergedMetadata(added) && mergedMetadata(added, { annotations: { [RECORD]: JSON.stringify(sorted(added)) } });
}

/** What the config had added to the claim template when this workload was rendered. */
export function recordedClaimMetadata({ spec }: KubeObject): AddedMetadata {
  const { volumeClaimTemplates } = (spec ?? {}) as { volumeClaimTemplates?: { metadata?: AddedMetadata }[] };
  return JSON.parse(volumeClaimTemplates?.[0]?.metadata?.annotations?.[RECORD] ?? "{}") as AddedMetadata;
}
