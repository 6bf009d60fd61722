import * as pulumi from "@pulumi/pulumi";
import { ConfigError, hasUnknown, NOT_KNOWN, parseSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import { backupClassOf, withBackupClass } from "./fixed-values";
import { isDeferred, isKnown } from "./inputs";
import type { Args } from "./read-args";
import { type Variant, withSampleValues } from "./sample-values";

/**
 * The part of a spec that a preview knows when some values are unknown. Without it, the name of every object would be
 * unknown, and Pulumi would plan to replace them all.
 */
export interface PartialSpec extends Variant {
  /** A second variant, set if no unknown value affects the members, so that planning works. See `withSampleValues`. */
  other?: Variant;
  /** The top-level keys that were left out because `NOT_KNOWN` is not a valid value in them. */
  lacks: string[];
}

/**
 * Undefined if everything is known, or if even the namespace is unknown. `outline`: the arguments that decide which
 * resources exist. `assume` fills in unknown values of immutable keys.
 */
export function partialSpecOf(
  given: Args,
  outline: Args,
  assume: (args: Args) => Promise<Args>,
): pulumi.Output<PartialSpec | undefined> {
  return pulumi
    .output(withPlaceholders(given) as Promise<Args>)
    .apply(async (found: Args): Promise<PartialSpec | undefined> => {
      if (unknownKeys(found).length === 0) return undefined;
      const args = await assume(found);
      const unknown = unknownKeys(args);
      if (unknown.includes("namespace")) return undefined;
      // Do not plan from a namespace or cluster domain that is only assumed.
      const variants =
        ["namespace", "clusterDomain"].every((key) => found[key] === args[key]) && withSampleValues(args);
      if (variants) return { ...variants[0], other: variants[1], lacks: [] };
      const all = Object.keys(args).filter((key) => key !== "namespace");
      for (const lacks of [[], unknown, all]) {
        const outlined = { ...args, ...Object.fromEntries(lacks.map((key) => [key, outline[key]])) };
        // Keep the StorageClass, or the backup PVC would appear to be replaced.
        const tried = withBackupClass(outlined, backupClassOf(args));
        try {
          return { args: tried, spec: parseSpec(tried).spec, lacks };
        } catch (error) {
          if (!(error instanceof ConfigError)) throw error;
        }
      }
      return undefined;
    });
}

function unknownKeys(args: Args): string[] {
  return Object.keys(args).filter((key) => hasUnknown(args[key]));
}

async function withPlaceholders(value: unknown): Promise<unknown> {
  if (isDeferred(value)) return (await isKnown(pulumi.output(value))) ? value : NOT_KNOWN;
  if (Array.isArray(value)) return Promise.all(value.map(withPlaceholders));
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).map(async ([key, inner]) => [key, await withPlaceholders(inner)]);
  return Object.fromEntries(await Promise.all(fields));
}

/** The immutable fields of a Kubernetes object's spec. */
const FIXED =
  /^(selector|serviceName|podManagementPolicy|revisionHistoryLimit|volumeClaimTemplates|clusterIP|accessModes|storageClassName)$/;

/** The object with `NOT_KNOWN` in every field of its spec that an update could change. */
export function withUnknownFields(object: KubeObject): KubeObject {
  if (!object.spec) return object;
  const fields = Object.entries(object.spec).map(([key, value]) => [key, FIXED.test(key) ? value : NOT_KNOWN]);
  return { ...object, spec: Object.fromEntries(fields) };
}
