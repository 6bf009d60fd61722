import { isDeepStrictEqual } from "node:util";

/** Whether two values are equal as `comparableJson`: Pulumi keeps neither the order of keys nor undefined fields. */
export function same(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(comparableJson(a), comparableJson(b));
}

/** The value as JSON, without the fields of a spec that only say how its config was written. */
export function comparableJson(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value, withoutOrigin));
}

/** Specs stored by earlier releases have `defaults`. A user's label of either name has text as its value. */
function withoutOrigin(key: string, value: unknown): unknown {
  return (key === "defaulted" && Array.isArray(value)) || (key === "defaults" && value === 2) ? undefined : value;
}
