import * as pulumi from "@pulumi/pulumi";
import { type KubeObject, withResets } from "../../manifests";
import { stateIfReadable } from "./own-state";

/**
 * Applies `withResets` to a Service, based on what Pulumi last wrote. The engine resets a pod's ServiceAccount itself,
 * because Pulumi drops empty fields.
 */
export async function resetRemovedFields(urn: string, object: KubeObject): Promise<KubeObject> {
  if (object.kind !== "Service") return object;
  // Use the last inputs rather than the live object, whose `ipFamilyPolicy` may have been set by admission.
  const previous = (await stateIfReadable())?.[urn]?.outputs.__inputs as KubeObject | undefined;
  const reset = (spec: unknown): unknown => withResets({ ...object, spec }, previous).spec;
  // `apply` does not unwrap nested Outputs, so a preview still shows the other fields.
  return { ...object, spec: pulumi.Output.isInstance(object.spec) ? object.spec.apply(reset) : reset(object.spec) };
}
