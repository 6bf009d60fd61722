import * as pulumi from "@pulumi/pulumi";
import { same } from "../../config";
import type { KubeObject } from "../../manifests";
import { knownOf } from "./known";
import { stateIfReadable } from "./own-state";

type Fields = Record<string, unknown>;

/**
 * The fields that admission changed when Pulumi last wrote the object, such as an image that a policy rewrites to a
 * mirror. Pulumi would show them as a change in every preview. Empty if the desired object has changed since then,
 * apart from the `ignored` fields. Manual edits are never included: only a refresh brings them into the state, and it
 * updates the inputs as well.
 */
export async function changedByAdmission(urn: string, object: KubeObject, ignored: string[]): Promise<string[]> {
  const live = (await stateIfReadable())?.[urn]?.outputs;
  if (!live?.__inputs) return [];
  const written = without(live.__inputs as Fields, ignored);
  const paths = differences(written, live, "");
  if (paths.length === 0) return [];
  const { value: wanted } = await knownOf(pulumi.output(object));
  return wanted && same(without(wanted as Fields, ignored), written) ? paths : [];
}

/** `paths`: of the form `spec.field`. */
function without(object: Fields, paths: string[]): Fields {
  if (!object.spec) return object;
  const kept = Object.entries(object.spec as Fields).filter(([field]) => !paths.includes(`spec.${field}`));
  return { ...object, spec: Object.fromEntries(kept) };
}

/** Compares as Pulumi does: ignores fields and trailing list items that only the live object has. */
function differences(written: unknown, live: unknown, path: string): string[] {
  if (!isNested(written) || !isNested(live)) return written === live ? [] : [path];
  if (Array.isArray(written)) {
    const items = live as unknown as unknown[];
    if (written.length > items.length) return [path];
    return written.flatMap((item, index) => differences(item, items[index], `${path}[${index}]`));
  }
  return Object.entries(written).flatMap(([key, value]) => differences(value, live[key], fieldPath(path, key)));
}

const isNested = (value: unknown): value is Fields => typeof value === "object" && value !== null;

function fieldPath(path: string, key: string): string {
  if (!/^\w+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path ? `${path}.${key}` : key;
}
