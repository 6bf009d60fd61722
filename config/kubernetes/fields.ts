import { type ConfigProblem, joinPath, problem } from "../problems";
import { isMisspelt, suggestion } from "../suggestion";
import type * as generated from "./schema";

interface Schema {
  $ref?: string;
  type?: keyof typeof VALUES;
  enum?: string[];
  required?: string[];
  properties?: Record<string, Schema>;
  items?: Schema;
  additionalProperties?: Schema;
}

const QUANTITY = /^[+-]?(\d+\.?\d*|\.\d+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?\d+)?$/;

const isText = (value: unknown): value is string => typeof value === "string";
const isMap = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isQuantity = (value: unknown): boolean => (isText(value) ? QUANTITY.test(value.trim()) : Number.isFinite(value));

const VALUES = {
  string: [isText, "text", "Write it in quotes"],
  integer: [Number.isInteger, "a whole number", "Write a number without quotes or a fraction"],
  boolean: [(value) => typeof value === "boolean", "true or false", "Write one of them without quotes"],
  array: [Array.isArray, "a list", "Write it as `[a, b]`"],
  object: [isMap, "a map of keys and values", "Write it as `{ key: value }`"],
  IntOrString: [
    (value) => isText(value) || Number.isInteger(value),
    "a whole number or text",
    "Write a number or a name",
  ],
  Quantity: [isQuantity, "a Kubernetes quantity", "Write a number with a unit, such as `500m`, `2` or `8Gi`"],
} satisfies Record<string, [test: (value: unknown) => boolean, wanted: string, fix: string]>;

/** Loaded on first use, because most programs never need it. */
const load = (): typeof generated => require("./schema") as typeof generated;

const resolved = (schema: Schema): Schema => (schema.$ref ? load().TYPES[schema.$ref]! : schema);

export interface Finding {
  found: ConfigProblem;
  /** Whether a later Kubernetes release may have added this field or enum value. */
  mayBeNewer?: boolean;
}

/**
 * Validates a value against a Kubernetes API type. `ifNewer`: the advice for fields and enum values that the schema
 * lacks.
 */
export function kubernetesFindings(type: string, value: unknown, path: string, ifNewer: string): Finding[] {
  return [...findingsOf({ $ref: type }, value, path, ifNewer)];
}

/** Unlike a JSON Schema validator, Kubernetes treats `null` and an empty enum value as unset. */
function* findingsOf(given: Schema, value: unknown, path: string, ifNewer: string): Iterable<Finding> {
  if (value === undefined || value === null) return;
  const schema = resolved(given);
  const { properties, required = [] } = schema;
  if (schema.enum && value !== "" && !schema.enum.includes(value as string)) {
    const choices = schema.enum.filter(Boolean);
    const fix = suggestion(String(value), choices, `Choose one of them. ${ifNewer}`);
    const mayBeNewer = isText(value) && !isMisspelt(value, choices);
    return yield { found: problem(path, value, `must be one of ${choices.join(", ")}`, fix), mayBeNewer };
  }
  const [fits, wanted, fix] = VALUES[schema.type!];
  if (!fits(value)) return yield { found: problem(path, value, `must be ${wanted}`, fix) };
  for (const [key, each] of entriesOf(value)) {
    const inner = innerOf(schema, key);
    if (properties && !Object.hasOwn(properties, key)) {
      const [name, known] = [String(key), Object.keys(properties)];
      const rule = `is not a field of ${given.$ref} in Kubernetes ${load().RELEASE}`;
      const found = problem(joinPath(path, key), undefined, rule, suggestion(name, known, `Remove it. ${ifNewer}`));
      yield { found, mayBeNewer: !isMisspelt(name, known) };
    } else if (inner) yield* findingsOf(inner, each, joinPath(path, key), ifNewer);
  }
  for (const key of required) {
    const field = (value as Record<string, unknown>)[key];
    if (field === undefined || field === null || (field === "" && properties?.[key]?.enum))
      yield { found: problem(joinPath(path, key), field, `is required in every ${given.$ref}`, "Give it a value") };
  }
}

/**
 * Drops `null`, and converts numbers where Kubernetes expects a string: `pulumi config set --path` stores `2` as a
 * number.
 */
export function conformed<T>(type: string, value: T): T {
  const walk = (given: Schema | undefined, each: unknown): unknown => {
    const schema = resolved(given ?? {});
    if (typeof each === "number" && schema.type === "string") return String(each);
    if (Array.isArray(each)) return each.filter((item) => item !== null).map((item) => walk(schema.items, item));
    if (!isMap(each)) return each;
    return Object.fromEntries(entriesOf(each).map(([key, inner]) => [key, walk(innerOf(schema, key), inner)]));
  };
  return walk({ $ref: type }, value) as T;
}

function innerOf({ properties, items, additionalProperties }: Schema, key: string | number): Schema | undefined {
  return properties?.[key] ?? items ?? additionalProperties;
}

function entriesOf(value: unknown): [string | number, unknown][] {
  if (Array.isArray(value)) return [...value.entries()];
  return isMap(value) ? Object.entries(value).filter(([, each]) => each !== undefined && each !== null) : [];
}
