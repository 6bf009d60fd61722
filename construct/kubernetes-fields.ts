import {
  ConfigError,
  type ConfigProblem,
  type EtcdSpec,
  joinPath,
  jsonSchema,
  KUBERNETES_TYPE,
  problem,
  suggestion,
  withoutContents,
} from "../config";
import { RELEASE, TYPES } from "./kubernetes-schema";

interface Schema {
  [KUBERNETES_TYPE]?: string;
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

const IF_NEWER = "If your Kubernetes is newer and accepts it, pass --no-validate (in a cdk8s app: `validate: false`)";

/**
 * Checks the Kubernetes objects that the config passes on. A preview does not need this, because it asks the API server.
 *
 * @throws ConfigError with every field that does not fit the schema of Kubernetes
 */
export function validateKubernetesFields(spec: EtcdSpec): void {
  const keys = (jsonSchema() as Schema).properties!.config!.properties!;
  const problems = Object.entries(spec).flatMap(([key, value]) => inConfig(keys[`etcd:${key}`], value, key));
  if (problems.length > 0) throw new ConfigError(problems.map(withoutContents));
}

/** The schema of the config marks the keys that hold such objects. They have the same paths in the spec. */
function inConfig(schema: Schema | undefined, value: unknown, path: string): ConfigProblem[] {
  if (!schema) return [];
  const type = schema[KUBERNETES_TYPE]?.split(".").at(-1);
  if (type) return [...problemsOf({ $ref: type }, value, path)];
  return entriesOf(value).flatMap(([key, each]) =>
    inConfig(schema.items ?? schema.properties?.[key], each, joinPath(path, key)),
  );
}

/** Unlike a validator for JSON Schema, Kubernetes takes `null` and an empty choice for a field that is not set. */
function* problemsOf(given: Schema, value: unknown, path: string): Iterable<ConfigProblem> {
  if (value === undefined || value === null) return;
  const schema: Schema = given.$ref ? TYPES[given.$ref]! : given;
  const { properties, required = [] } = schema;
  if (schema.enum && value !== "" && !schema.enum.includes(value as string)) {
    const choices = schema.enum.filter(Boolean);
    const fix = suggestion(String(value), choices, `Choose one of them. ${IF_NEWER}`);
    return yield problem(path, value, `must be one of ${choices.join(", ")}`, fix);
  }
  const [fits, wanted, fix] = VALUES[schema.type!];
  if (!fits(value)) return yield problem(path, value, `must be ${wanted}`, fix);
  for (const [key, each] of entriesOf(value)) {
    const inner = properties?.[key] ?? schema.items ?? schema.additionalProperties;
    if (properties && !Object.hasOwn(properties, key)) {
      const rule = `is not a field of ${given.$ref} in Kubernetes ${RELEASE}`;
      yield problem(
        joinPath(path, key),
        undefined,
        rule,
        suggestion(String(key), Object.keys(properties), `Remove it. ${IF_NEWER}`),
      );
    } else if (inner) yield* problemsOf(inner, each, joinPath(path, key));
  }
  for (const key of required) {
    const found = (value as Record<string, unknown>)[key];
    if (found === undefined || found === null || (found === "" && properties?.[key]?.enum))
      yield problem(joinPath(path, key), found, `is required in every ${given.$ref}`, "Give it a value");
  }
}

function entriesOf(value: unknown): [string | number, unknown][] {
  if (Array.isArray(value)) return [...value.entries()];
  return isMap(value) ? Object.entries(value).filter(([, each]) => each !== undefined && each !== null) : [];
}
