import * as pulumi from "@pulumi/pulumi";
import { type KubeObject, withResets } from "../../manifests";
import { stateIfReadable } from "./own-state";

/** A Service with `withResets`, for what Pulumi wrote last. Accounts are the engine's job, because Pulumi drops empty fields. */
export async function withRemovals(urn: string, object: KubeObject): Promise<KubeObject> {
  if (object.kind !== "Service") return object;
  // Not the live object, whose policy may come from admission.
  const former = (await stateIfReadable())?.[urn]?.outputs.__inputs as KubeObject | undefined;
  const reset = (spec: unknown): unknown => withResets({ ...object, spec }, former).spec;
  // `apply` leaves the Outputs within alone, so a preview still shows the other fields.
  return { ...object, spec: pulumi.Output.isInstance(object.spec) ? object.spec.apply(reset) : reset(object.spec) };
}
