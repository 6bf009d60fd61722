import * as pulumi from "@pulumi/pulumi";
import type { Dependency } from "./kubernetes-resource";

/** Pulumi creates a resource that uses this value after the objects that it names. A preview knows it all the same. */
export function dependingOn<T>(value: pulumi.Input<T>, objects: Dependency[]): pulumi.Output<T> {
  const urns = objects.map((object) => pulumi.output(Promise.resolve(object).then(({ urn }) => urn)));
  return pulumi.all([value, pulumi.all(urns)]).apply(([known]) => known as T);
}
