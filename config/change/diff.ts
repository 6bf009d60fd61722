import { isDeepStrictEqual } from "node:util";
import { joinPath } from "../problems";
import { comparableJson } from "../same";
import type { EtcdSpec } from "../types";
import type { FieldChange } from "./types";

/**
 * Every field in which two specs differ, down to the single value. Lists of plain values are compared as a whole.
 *
 * The restart token is left out, because it is derived from other fields, which are listed.
 */
export function diffSpecs(old: EtcdSpec, next: EtcdSpec): FieldChange[] {
  return diffValues(comparable(old), comparable(next), "");
}

function comparable({ restartToken: _, ...spec }: EtcdSpec): unknown {
  return comparableJson(spec);
}

function diffValues(old: unknown, next: unknown, path: string): FieldChange[] {
  if (isDeepStrictEqual(old, next)) return [];
  const whole = [{ path, old, new: next }];
  const [before, after] = [fieldsOf(old), fieldsOf(next)];
  if (!before || !after) return whole;
  const names = new Set([...before.keys(), ...after.keys()]);
  const changes = [...names].flatMap((name) => diffValues(before.get(name), after.get(name), join(path, name)));
  // No field differs if an empty map was added or removed, or if a list was reordered. The order of variables matters,
  // because later ones may refer to earlier ones.
  return changes.length > 0 ? changes : whole;
}

/** The parts of a value by name; undefined if the value is compared as a whole. An absent value has no parts. */
function fieldsOf(value: unknown): Map<string, unknown> | undefined {
  if (value === undefined) return new Map();
  if (Array.isArray(value)) return itemsByName(value);
  return typeof value === "object" && value !== null ? new Map(Object.entries(value)) : undefined;
}

/** List items by alias or name, so that a new item does not change the paths of the others. */
function itemsByName(items: { alias?: string; name?: string }[]): Map<string, unknown> | undefined {
  const names = items.map(({ alias, name }) => alias ?? name);
  if (names.includes(undefined)) return undefined;
  return new Map(names.map((name, index) => [`[${name}]`, items[index]]));
}

function join(path: string, name: string): string {
  return name.startsWith("[") ? path + name : joinPath(path, name);
}

/** The config key for a spec field. Some of them are named differently. */
export function configKey(path: string): string {
  return path
    .replace(/^storage\.className$/, "storage.class")
    .replace(/^tls\.(clients|applications)\[client-/, "tls.clients[")
    .replace(/^(rollout\.\w+Timeout)Seconds$/, "$1")
    .replace(/^claims\b/, "storage")
    .replace(/^hosts\.members/, "hosts")
    .replace(/^hosts\./, "");
}
