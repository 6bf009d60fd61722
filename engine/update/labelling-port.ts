import {
  type AddedMetadata,
  commonMetadataUnder,
  type EtcdSpec,
  mergedMetadata,
  secretMetadata,
  trustBundleName,
} from "../../config";
import { FIELD_MANAGER, fullName, type KubeObject, withCommonMetadata } from "../../manifests";
import type { RecordedObjects } from "../checks";
import type { KubePort } from "../ports";
import { overriding } from "./overriding";

/** The parts of the spec that determine an object's labels and annotations. */
export type Labelling = Pick<EtcdSpec, "name" | "commonMetadata" | "claims" | "tls">;

/** These keys record an object's stage, so only the renderer may set them. */
const OWN_KEY = /^pulumi(-etcd|\.com)\//;

/** The kinds that both Pulumi and the engine apply, under one field manager. */
const SHARED_KINDS = ["StatefulSet", "PetSet", "Certificate"];

/**
 * Wraps a port to add `commonMetadata` to every object created through it, so that no caller can forget to. `apply`
 * also preserves the metadata that the program's transformations added to the `recorded` objects.
 */
export function labellingPort(kube: KubePort, spec: Labelling, recorded?: RecordedObjects): KubePort {
  const labelled = <T extends KubeObject>(object: T): T =>
    withCommonMetadata(object, commonMetadataUnder(spec, specificMetadata(spec, object)));
  return overriding(kube, {
    create: (object) => kube.create(labelled(object)),

    apply(object, options) {
      // Other field managers write single fields, or objects that are not ours.
      const isWhole = (options?.fieldManager ?? FIELD_MANAGER) === FIELD_MANAGER;
      // A dry run of a member's pod must contain only what the controller would set.
      const isOfController = object.kind === "Pod" && "ownerReferences" in object.metadata;
      return kube.apply(isWhole && !isOfController ? withTransformations(labelled(object), recorded) : object, options);
    },

    // The object was read from the cluster, so the spec's values override its own.
    replace: ({ metadata, ...object }) =>
      kube.replace({ ...object, metadata: { ...metadata, ...mergedMetadata(metadata, spec.commonMetadata) } }),
  });
}

/**
 * Adds the labels and annotations that Pulumi last wrote. Pulumi's next apply removes any that the program has dropped.
 */
function withTransformations<T extends KubeObject>(object: T, recorded: RecordedObjects | undefined): T {
  const name = fullName(object);
  const last = SHARED_KINDS.includes(object.kind) && recorded?.written?.[name];
  // Skip ambiguous names: two Kubernetes clusters may have objects with the same name.
  if (!last || recorded.names.indexOf(name) !== recorded.names.lastIndexOf(name)) return object;
  const kept = { labels: foreign(last.labels), annotations: foreign(last.annotations) };
  return { ...object, metadata: { ...object.metadata, ...mergedMetadata(kept, object.metadata) } };
}

function foreign(all: Record<string, string> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !OWN_KEY.test(key)));
}

/** The labels and annotations that the config sets for this particular object, on top of `commonMetadata`. */
export function specificMetadata(spec: Labelling, { kind, metadata: { name } }: KubeObject): AddedMetadata | undefined {
  if (kind === "PersistentVolumeClaim") return spec.claims;
  if (kind === "ConfigMap") return name === trustBundleName(spec) ? spec.tls?.trustBundle : undefined;
  const client = kind === "Secret" ? spec.tls?.clients?.find(({ secretName }) => secretName === name) : undefined;
  return client && secretMetadata(spec.tls, client.alias);
}
