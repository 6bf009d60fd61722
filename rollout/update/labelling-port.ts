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

/** What decides on the labels and annotations of an object. */
export type Labelling = Pick<EtcdSpec, "name" | "commonMetadata" | "claims" | "tls">;

/** These say which stage an object is in, so only the renderer may set them. */
const OWN_KEY = /^pulumi(-etcd|\.com)\//;

/** The kinds that both Pulumi and the engine apply, under one field manager. */
const SHARED_KINDS = ["StatefulSet", "PetSet", "Certificate"];

/**
 * A port that puts `commonMetadata` on every object that is created through it, so that no caller can forget it. Its applies also
 * keep what a transformation of the program has added to the `recorded` objects.
 */
export function labellingPort(kube: KubePort, spec: Labelling, recorded?: RecordedObjects): KubePort {
  const labelled = <T extends KubeObject>(object: T): T =>
    withCommonMetadata(object, commonMetadataUnder(spec, specificMetadata(spec, object)));
  return overriding(kube, {
    create: (object) => kube.create(labelled(object)),

    apply(object, options) {
      // Other field managers write single fields, or objects that are not ours.
      const isWhole = (options?.fieldManager ?? FIELD_MANAGER) === FIELD_MANAGER;
      // The dry run of a member's pod must have only what the controller would give it.
      const isOfController = object.kind === "Pod" && "ownerReferences" in object.metadata;
      return kube.apply(isWhole && !isOfController ? withTransformations(labelled(object), recorded) : object, options);
    },

    // The object was read from the cluster, so its own values are the older ones.
    replace: ({ metadata, ...object }) =>
      kube.replace({ ...object, metadata: { ...metadata, ...mergedMetadata(metadata, spec.commonMetadata) } }),
  });
}

/** Adds what Pulumi wrote last. Its next apply removes the keys that the program has dropped. */
function withTransformations<T extends KubeObject>(object: T, recorded: RecordedObjects | undefined): T {
  const name = fullName(object);
  const last = SHARED_KINDS.includes(object.kind) && recorded?.written?.[name];
  // Two Kubernetes clusters may have objects of one name.
  if (!last || recorded.names.indexOf(name) !== recorded.names.lastIndexOf(name)) return object;
  const kept = { labels: foreign(last.labels), annotations: foreign(last.annotations) };
  return { ...object, metadata: { ...object.metadata, ...mergedMetadata(kept, object.metadata) } };
}

function foreign(all: Record<string, string> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !OWN_KEY.test(key)));
}

/** What a more specific key of the config adds to an object that the engine writes. */
export function specificMetadata(spec: Labelling, { kind, metadata: { name } }: KubeObject): AddedMetadata | undefined {
  if (kind === "PersistentVolumeClaim") return spec.claims;
  if (kind === "ConfigMap") return name === trustBundleName(spec) ? spec.tls?.trustBundle : undefined;
  const client = kind === "Secret" ? spec.tls?.clients?.find(({ secretName }) => secretName === name) : undefined;
  return client && secretMetadata(spec.tls, client.alias);
}
