import {
  type AddedMetadata,
  commonMetadataUnder,
  type EtcdSpec,
  mergedMetadata,
  secretMetadata,
  trustBundleName,
} from "../../config";
import { FIELD_MANAGER, type KubeObject, withCommonMetadata } from "../../manifests";
import type { KubePort } from "../ports";
import { overriding } from "./overriding";

/** What decides on the labels and annotations of an object. */
export type Labelling = Pick<EtcdSpec, "name" | "commonMetadata" | "claims" | "tls">;

/** A port that puts `commonMetadata` on every object that is created through it, so that no caller can forget it. */
export function labellingPort(kube: KubePort, spec: Labelling): KubePort {
  const labelled = <T extends KubeObject>(object: T): T =>
    withCommonMetadata(object, commonMetadataUnder(spec, specificMetadata(spec, object)));
  return overriding(kube, {
    create: (object) => kube.create(labelled(object)),

    apply(object, options) {
      // Other field managers write single fields, or objects that are not ours.
      const isWhole = (options?.fieldManager ?? FIELD_MANAGER) === FIELD_MANAGER;
      // The dry run of a member's pod must have only what the controller would give it.
      const isOfController = object.kind === "Pod" && "ownerReferences" in object.metadata;
      return kube.apply(isWhole && !isOfController ? labelled(object) : object, options);
    },

    // The object was read from the cluster, so its own values are the older ones.
    replace: ({ metadata, ...object }) =>
      kube.replace({ ...object, metadata: { ...metadata, ...mergedMetadata(metadata, spec.commonMetadata) } }),
  });
}

/** What a more specific key of the config adds to an object that the engine writes. */
export function specificMetadata(spec: Labelling, { kind, metadata: { name } }: KubeObject): AddedMetadata | undefined {
  if (kind === "PersistentVolumeClaim") return spec.claims;
  if (kind === "ConfigMap") return name === trustBundleName(spec) ? spec.tls?.trustBundle : undefined;
  const client = kind === "Secret" ? spec.tls?.clients?.find(({ secretName }) => secretName === name) : undefined;
  return client && secretMetadata(spec.tls, client.alias);
}
