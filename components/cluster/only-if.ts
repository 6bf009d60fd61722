import type * as pulumi from "@pulumi/pulumi";
import type { KubeObject } from "../../manifests";

/**
 * Makes an object depend on a check of another resource's output: if `demand` throws, the program fails, and Pulumi
 * plans nothing for the object.
 *
 * @param leaf A field of the object's spec that always exists. It becomes an Output, so it must not have fields itself:
 * previews do not show differences inside an Output.
 */
export function onlyIf<T>(
  object: KubeObject,
  leaf: string,
  output: pulumi.Output<T>,
  demand: (value: T) => void,
): KubeObject {
  const fields = object.spec as Record<string, unknown>;
  const value = output.apply((known) => {
    demand(known);
    return fields[leaf];
  });
  return { ...object, spec: { ...fields, [leaf]: value } };
}
