import type { AddedMetadata } from "../../config";
import type { KubePort } from "../ports";
import type { MarkedObject } from "./instances";

/** With a manager of their own they survive every write of the data, and the time of that write still tells a certificate's age. */
const METADATA_MANAGER = "pulumi-etcd-metadata";

/** Sets the user's labels and annotations on an existing object. The API server removes those that are no longer named. */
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
