import type { KubeObject } from "../../manifests";
import type { FieldSet, ManagedFields } from "../ports";

/** Reads and changes the entries of `metadata.managedFields`. */

export function at(fields: FieldSet | undefined, ...path: string[]): FieldSet | undefined {
  return path.reduce((inner, key) => inner?.[key], fields);
}

/**
 * An object's entries after the fields under `paths` have moved from the `givers` to the `successor`, whose entry comes
 * first.
 */
export function handOver(
  object: KubeObject,
  entries: ManagedFields[],
  givers: (entry: ManagedFields) => boolean,
  successor: Pick<ManagedFields, "manager" | "operation">,
  paths: string[][],
): ManagedFields[] {
  const current = entries.find(
    ({ manager, operation }) => manager === successor.manager && operation === successor.operation,
  );
  const fieldsV1 = structuredClone(current?.fieldsV1 ?? {});
  const others = entries
    .filter((entry) => entry !== current)
    .map((entry) => {
      if (!givers(entry)) return entry;
      const left = structuredClone(entry.fieldsV1);
      for (const path of paths) move(left, fieldsV1, path);
      return { ...entry, fieldsV1: left };
    });
  return [{ ...successor, apiVersion: object.apiVersion, fieldsType: "FieldsV1", fieldsV1 }, ...others];
}

function move(from: FieldSet, to: FieldSet, path: string[]): void {
  const [key, ...rest] = path;
  if (key === undefined || !at(from, ...path)) return;
  to[key] ??= {};
  const [source, target] = [from[key]!, to[key]];
  for (const inner of rest.length > 0 ? [rest] : Object.keys(source).map((each) => [each])) move(source, target, inner);
  if (Object.keys(source).length === 0) delete from[key];
}
