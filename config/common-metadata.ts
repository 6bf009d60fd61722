import type { AddedMetadata, EtcdSpec } from "./types";

export const METADATA_FIELDS = ["labels", "annotations"] as const;

/** Later values take precedence. Empty maps are left out, and the result is undefined if both are empty. */
export function mergedMetadata(...layers: (AddedMetadata | undefined)[]): AddedMetadata | undefined {
  const fields = METADATA_FIELDS.flatMap((field) => {
    const entries = layers.flatMap((layer) => Object.entries(layer?.[field] ?? {}));
    return entries.length > 0 ? [[field, Object.fromEntries(entries)]] : [];
  });
  return fields.length > 0 ? Object.fromEntries(fields) : undefined;
}

/** The entries of `commonMetadata`. Where `specific` has the same name, its value wins. */
export function commonMetadataUnder(
  { commonMetadata }: Pick<EtcdSpec, "commonMetadata">,
  specific: AddedMetadata | undefined,
): AddedMetadata | undefined {
  const shared = METADATA_FIELDS.map((field) => {
    const entries = Object.entries(specific?.[field] ?? {});
    return {
      [field]: Object.fromEntries(entries.filter(([name]) => Object.hasOwn(commonMetadata?.[field] ?? {}, name))),
    };
  });
  return mergedMetadata(commonMetadata, ...shared);
}

/** All metadata that the config adds to the members' pods. */
export function podMetadata({ commonMetadata, pod }: Pick<EtcdSpec, "commonMetadata" | "pod">): AddedMetadata {
  return mergedMetadata(commonMetadata, pod) ?? {};
}

/** The metadata added to the volume claim template, so that PVCs have it from the start. */
export function claimTemplateMetadata(
  spec: Pick<EtcdSpec, "commonMetadata" | "claims" | "claimTemplate">,
): AddedMetadata {
  return spec.claimTemplate ?? commonMetadataUnder(spec, spec.claims) ?? {};
}
