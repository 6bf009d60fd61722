import type * as pulumi from "@pulumi/pulumi";
import type { KubeObject } from "../../manifests";
import { appliesNothing } from "../state/cli-command";

/**
 * Guards an object with a check of another resource's output. If `demand` throws, the program fails and Pulumi plans
 * nothing for the object. The error is ignored in a refresh or destroy with `--run-program`, which applies no inputs,
 * and in an update for which `mayWait` is true.
 *
 * @param leaf A field of the object's spec that always exists. It becomes an Output, so it must be a scalar: previews
 * do not show differences inside an Output.
 */
export function onlyIf<T>(
  object: KubeObject,
  leaf: string,
  output: pulumi.Output<T>,
  demand: (value: T) => void,
  mayWait: (value: T) => Promise<boolean>,
): KubeObject {
  const fields = object.spec as Record<string, unknown>;
  const value = output.apply(async (known) => {
    try {
      demand(known);
    } catch (refusal) {
      if (!appliesNothing() && !(await mayWait(known))) throw refusal;
    }
    return fields[leaf];
  });
  return { ...object, spec: { ...fields, [leaf]: value } };
}
