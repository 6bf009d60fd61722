import * as pulumi from "@pulumi/pulumi";
import { originsOf } from "../arguments/detached";
import { isDeferred } from "../arguments/inputs";
import { dependingOn } from "./depending-on";
import { ifPresent, knownOf } from "./known";
import { stateIfReadable } from "./own-state";

export const NAMESPACE = "kubernetes:core/v1:Namespace";

/**
 * The `replacesNamespace` input of a component's first resource; undefined unless the `namespace` argument comes from a
 * Namespace resource. Deleting that Namespace deletes our objects too, so this one input keeps its dependency, which
 * makes Pulumi call our provider first.
 */
export function replacesNamespace(namespace: unknown): pulumi.Output<boolean | undefined> | undefined {
  if (!isDeferred(namespace)) return undefined;
  return pulumi
    .output(namespacesOf(namespace))
    .apply((found) =>
      dependingOn<boolean | undefined>(found.length > 0 ? isCreatedAgain(namespace, found) : undefined, found),
    );
}

/** Matches by URN, because the resources of a component in another language have no class. */
export async function namespacesOf(value: unknown): Promise<pulumi.CustomResource[]> {
  const origins = await originsOf(value);
  const urns = await Promise.all(origins.map(({ urn }) => ifPresent(urn)));
  return origins.filter((_, index) => urns[index]?.includes(`${NAMESPACE}::`)) as pulumi.CustomResource[];
}

/** Whether a preview creates a Namespace that is already in the state. The update would then delete it as the old one. */
async function isCreatedAgain(namespace: unknown, origins: pulumi.CustomResource[]): Promise<boolean> {
  const name = await ifPresent(pulumi.output(namespace));
  const ids = await Promise.all(origins.map(({ id }) => knownOf(id)));
  if (name === undefined || ids.some(({ known }) => known)) return false;
  return Object.values((await stateIfReadable()) ?? {}).some(
    ({ type, outputs }) => type === NAMESPACE && (outputs.metadata as { name?: string } | undefined)?.name === name,
  );
}
