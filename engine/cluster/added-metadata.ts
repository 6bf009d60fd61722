import type { AddedMetadata } from "../../config";
import type { KubePort } from "../ports";
import type { MarkedObject } from "./instances";

/**
 * A dedicated field manager keeps the user's labels and annotations when the data is written. It also leaves the
 * timestamp of that write unchanged, which gives a certificate's age.
 */
const METADATA_MANAGER = "pulumi-etcd-metadata";

/** Sets the user's labels and annotations on an existing object. The API server removes any that are no longer listed. */
export async function writeAddedMetadata(
  kube: KubePort,
  { kind, namespace, name }: MarkedObject,
  added: AddedMetadata | undefined,
): Promise<void> {
  await kube.apply(
    { apiVersion: "v1", kind, metadata: { name, namespace, ...added } },
    { fieldManager: METADATA_MANAGER },
  );
}
