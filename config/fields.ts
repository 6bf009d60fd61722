import * as z from "zod";
import { fromJson } from "./from-json";

/** Building blocks of the config schemas: each value has its rule and its fix for errors, and a description for editors. */

/** A check of a value. `rule` says what must be true, `fix` what to write instead. */
export interface Check<T> {
  test: (value: T) => boolean;
  rule: string;
  fix: string | ((value: T) => string);
}

/** Adds checks to a schema. Only the first check that fails is reported. */
export function check<T extends z.ZodType>(schema: T, ...checks: Check<z.output<T>>[]): T {
  return schema.superRefine((value, context) => {
    const failed = checks.find(({ test }) => !test(value));
    if (!failed) return;
    const fix = typeof failed.fix === "string" ? failed.fix : failed.fix(value);
    context.addIssue({ code: "custom", message: failed.rule, params: { fix } });
  }) as T;
}

/**
 * A string. Also accepts numbers and booleans, because YAML and `pulumi config set --path` parse `1` and `true` as
 * such.
 */
export function text(...checks: Check<string>[]) {
  return z.preprocess(asText, check(z.string(), ...checks));
}

/** Like `text`, but editors also offer numbers and booleans, for values such as `cpu: 1`. */
export function scalar(...checks: Check<string>[]) {
  return text(...checks).meta({ type: ["string", "number", "boolean"] });
}

function asText(value: unknown): unknown {
  if (typeof value === "boolean") return String(value);
  const isExact = typeof value === "number" && (Number.isSafeInteger(value) || !Number.isInteger(value));
  return isExact ? String(value) : value;
}

/** An integer. Also accepts a string, because `pulumi config set replicas 3` stores `"3"`. */
export function wholeNumber(...checks: Check<number>[]) {
  return z.preprocess(
    (value) => (typeof value === "string" && /^[-+]?\d+$/.test(value) ? Number(value) : value),
    check(z.number().int(), ...checks),
  );
}

/** A boolean. Also accepts a string, because `pulumi config set protect false` stores `"false"`. */
export function flag() {
  return z.preprocess((value) => (value === "true" ? true : value === "false" ? false : value), z.boolean());
}

/** A map with known keys. Also accepts JSON text, because Pulumi passes structured values that way. */
export function section<T extends z.ZodRawShape>(shape: T) {
  return z.preprocess(fromJson, z.strictObject(shape));
}

export function list<T extends z.ZodType>(item: T, ...checks: Check<z.output<T>[]>[]) {
  return z.preprocess(fromJson, check(z.array(item), ...(checks as Check<unknown>[])));
}

/** A map whose keys are chosen by the user. */
export function mapOf<T extends z.ZodType>(key: z.ZodType<string, string>, value: T) {
  return z.preprocess(fromJson, z.record(key, value));
}
