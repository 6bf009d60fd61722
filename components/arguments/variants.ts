import { NOT_KNOWN } from "../../config";
import { isDeferred } from "./inputs";

type Fields = Record<string, unknown>;

/** What two variants of a value have in common, with `NOT_KNOWN` where they differ. */
export function commonPart<T>(first: T, second: T): T {
  return merged(first, second, undefined, () => NOT_KNOWN) as T;
}

/** The first variant, with the values of the last update where the two differ. */
export function withLastValues<T>(first: T, second: T, last: Partial<T>): T {
  return merged(first, second, last, (own, before) => before ?? own) as T;
}

function merged(
  first: unknown,
  second: unknown,
  last: unknown,
  choose: (own: unknown, last: unknown) => unknown,
): unknown {
  if (first === second || isDeferred(first)) return first;
  if (!isNested(first) || !isNested(second) || keysOf(first) !== keysOf(second)) return choose(first, last);
  // A list item may have moved, so use its last values only if the name matches.
  const isSameItem = isNested(last) && (first.name !== second.name || last.name === first.name);
  const field = (key: string): unknown => merged(first[key], second[key], isSameItem ? last[key] : undefined, choose);
  const keys = Object.keys(first);
  return Array.isArray(first) ? keys.map(field) : Object.fromEntries(keys.map((key) => [key, field(key)]));
}

function isNested(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

function keysOf(value: Fields): string {
  return JSON.stringify(Object.keys(value).sort());
}
