import * as pulumi from "@pulumi/pulumi";
import { ConfigError, type EtcdSpec, parseSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import { isDeferred } from "./inputs";
import type { Args } from "./read-args";

/** Stands for a value that a preview does not know. Most of these are names, such as that of a new bucket. */
export const NOT_KNOWN = "not-known-in-this-preview";

/**
 * What a preview knows of a spec with unknown values. Without it, the name of every object would be unknown, and Pulumi would
 * plan to replace them all.
 */
export interface PartialSpec {
  args: Args;
  spec: EtcdSpec;
  /** The keys at the top that were left out, because `NOT_KNOWN` is no valid value in them. */
  lacks: string[];
}

/** Undefined if all is known, or not even the namespace. `outline`: the arguments that decide which resources exist. */
export function partialSpecOf(given: Args, outline: Args): pulumi.Output<PartialSpec | undefined> {
  return pulumi.output(withPlaceholders(given) as Promise<Args>).apply((args: Args): PartialSpec | undefined => {
    const unknown = Object.keys(args).filter((key) => JSON.stringify(args[key])?.includes(NOT_KNOWN));
    if (unknown.length === 0 || unknown.includes("namespace")) return undefined;
    const all = Object.keys(args).filter((key) => key !== "namespace");
    for (const lacks of [[], unknown, all]) {
      const tried = { ...args, ...Object.fromEntries(lacks.map((key) => [key, outline[key]])) };
      try {
        return { args: tried, spec: parseSpec(tried).spec, lacks };
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
      }
    }
    return undefined;
  });
}

async function withPlaceholders(value: unknown): Promise<unknown> {
  if (isDeferred(value)) {
    // Pulumi has no public way to ask this.
    const { isKnown } = pulumi.output(value) as unknown as { isKnown: Promise<boolean> };
    return (await isKnown) ? value : NOT_KNOWN;
  }
  if (Array.isArray(value)) return Promise.all(value.map(withPlaceholders));
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).map(async ([key, inner]) => [key, await withPlaceholders(inner)]);
  return Object.fromEntries(await Promise.all(fields));
}

/** The fields of a spec that Kubernetes does not change in place. */
const FIXED =
  /^(selector|serviceName|podManagementPolicy|revisionHistoryLimit|volumeClaimTemplates|clusterIP|accessModes|storageClassName)$/;

/** The object with `NOT_KNOWN` in every field of its spec that an update could change. */
export function withUnknownFields(object: KubeObject): KubeObject {
  if (!object.spec) return object;
  const fields = Object.entries(object.spec).map(([key, value]) => [key, FIXED.test(key) ? value : NOT_KNOWN]);
  return { ...object, spec: Object.fromEntries(fields) };
}
