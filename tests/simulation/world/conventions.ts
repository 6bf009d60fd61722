import { isDeepStrictEqual } from "node:util";
import type { MetadataPatch } from "../../../engine/ports";
import { type KubeObject, recordedClaimMetadata } from "../../../manifests";
import { frozen } from "./frozen";
import type { World } from "./world";

/** Throws if an update writes a whole object without a name of its `commonMetadata`, or changes what a claim template has of it. */
export function assertConventions(world: World, object: KubeObject): void {
  const { kind, metadata, spec } = object;
  const live = world.workload?.object;
  const isWorkload = kind === live?.kind && metadata.name === live.metadata.name;
  if (isWorkload && !isDeepStrictEqual(recordedClaimMetadata(live), recordedClaimMetadata(object)))
    throw new Error(`the claim template of ${kind} ${metadata.name} is immutable`);
  // The world's Issuers are not rendered.
  if (kind === "Issuer") return;
  const places = [
    metadata,
    ...(kind === "Job" ? [spec.template.metadata] : kind === "Certificate" ? [spec.secretTemplate] : []),
  ];
  for (const [field, values] of Object.entries(world.data.update?.spec.commonMetadata ?? {})) {
    const lacking = Object.keys(values).find((name) => places.some((place) => place?.[field]?.[name] === undefined));
    if (lacking) throw new Error(`${kind} ${metadata.name} lacks ${lacking} of commonMetadata.${field}`);
  }
}

/** As a merge patch does. */
export function patchedMetadata(object: KubeObject, patch: MetadataPatch): KubeObject {
  const fields = Object.entries(patch).map(([field, values]) => {
    const entries = Object.entries({ ...object.metadata[field], ...values });
    return [field, Object.fromEntries(entries.filter(([, value]) => value !== null))];
  });
  return frozen({ ...object, metadata: { ...object.metadata, ...Object.fromEntries(fields) } });
}
