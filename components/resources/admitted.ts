import * as pulumi from "@pulumi/pulumi";
import { same } from "../../config";
import type { KubeObject } from "../../manifests";
import { alteredObject, differences } from "../state/altered";
import { knownOf } from "./known";
import { stateIfReadable } from "./own-state";

type Fields = Record<string, unknown>;

/** The IDs are unique across stacks and runs, which may share a process. */
const failedWrites = new Set<string>();

/** Takes the result of `findFailedWrites`, before the component declares any object. */
export function noteFailedWrites(ids: string[] = []): void {
  for (const id of ids) failedWrites.add(id);
}

/**
 * The fields that admission changed when Pulumi last wrote the object, such as an image that a policy rewrites to a
 * mirror. Pulumi would show them as a change in every preview. Empty if the desired object has changed since then,
 * apart from the `ignored` fields. Manual edits are never included: only a refresh brings them into the state, and it
 * updates the inputs as well. Neither are the fields of a failed write: Pulumi would send their old values again.
 */
export async function changedByAdmission(urn: string, object: KubeObject, ignored: string[]): Promise<string[]> {
  const live = (await stateIfReadable())?.[urn]?.outputs;
  if (!live?.__inputs) return [];
  const written = without(live.__inputs as Fields, ignored);
  const paths = differences(written, live).map(({ path }) => path);
  if (paths.length === 0 || failedWrites.has(alteredObject(live.__inputs as Fields, live)!.id)) return [];
  const { value: wanted } = await knownOf(pulumi.output(object));
  return wanted && same(without(wanted as Fields, ignored), written) ? paths : [];
}

/** `paths`: of the form `spec.field`. */
function without(object: Fields, paths: string[]): Fields {
  if (!object.spec) return object;
  const kept = Object.entries(object.spec as Fields).filter(([field]) => !paths.includes(`spec.${field}`));
  return { ...object, spec: Object.fromEntries(kept) };
}
