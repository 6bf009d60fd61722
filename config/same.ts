import { isDeepStrictEqual } from "node:util";

/** Whether two values are equal as JSON: Pulumi keeps neither the order of keys nor undefined fields. */
export function same(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(asJson(a), asJson(b));
}

function asJson(value: unknown): unknown {
  return value === undefined ? undefined : JSON.parse(JSON.stringify(value));
}
