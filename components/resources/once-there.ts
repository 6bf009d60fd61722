import * as pulumi from "@pulumi/pulumi";

/** Pulumi creates a resource that uses this value after the objects that it names. A preview knows it all the same. */
export function onceThere<T>(value: pulumi.Input<T>, objects: pulumi.Resource[]): pulumi.Output<T> {
  return pulumi.all([value, pulumi.all(objects.map(({ urn }) => urn))]).apply(([known]) => known as T);
}
