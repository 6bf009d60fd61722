import * as pulumi from "@pulumi/pulumi";
import type { KubeObject } from "../../manifests";
import { knownOf } from "./known";

/**
 * Returns the object with plain copies of its metadata, labels and annotations. Transformations spread these or assign
 * to them, which has no effect on an Output. Individual values, and anything unknown in a preview, may still be
 * Outputs.
 */
export async function withPlainMetadata(object: KubeObject): Promise<KubeObject> {
  const metadata = await plain(object.metadata);
  if (pulumi.Output.isInstance(metadata as unknown)) return object;
  const [labels, annotations] = await Promise.all([plain(metadata.labels), plain(metadata.annotations)]);
  return { ...object, metadata: Object.assign(metadata, { labels, annotations }) };
}

async function plain<T extends object | undefined>(given: T): Promise<T> {
  const { known, value } = pulumi.Output.isInstance<T>(given) ? await knownOf<T>(given) : { known: true, value: given };
  return known ? ((value && { ...value }) as T) : given;
}
