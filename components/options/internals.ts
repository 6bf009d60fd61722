import type * as pulumi from "@pulumi/pulumi";

/** What a resource passes on to its children. Pulumi's SDK has no public way to read it. See docs/adr/0024. */
interface Internals {
  __protect?: boolean;
  __providers?: Record<string, pulumi.ProviderResource>;
  __transformations?: pulumi.ResourceTransformation[];
}

export function internalsOf(resource: pulumi.Resource | undefined): Internals {
  return (resource ?? {}) as Internals;
}
