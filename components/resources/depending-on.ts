import * as pulumi from "@pulumi/pulumi";
import type { Dependency } from "./kubernetes-resource";

/** Makes any resource that uses the value depend on `objects`. The value is still known in previews. */
export function dependingOn<T>(value: pulumi.Input<T>, objects: Dependency[]): pulumi.Output<T> {
  const urns = objects.map((object) => pulumi.output(Promise.resolve(object).then(({ urn }) => urn)));
  return pulumi.all([value, pulumi.all(urns)]).apply(([known]) => known as T);
}
