import {
  ConfigError,
  type ConfigProblem,
  type EtcdSpec,
  joinPath,
  jsonSchema,
  KUBERNETES_TYPE,
  kubernetesFindings,
  withoutContents,
} from "../config";

interface Schema {
  [KUBERNETES_TYPE]?: string;
  properties?: Record<string, Schema>;
  items?: Schema;
}

const IF_NEWER = "If your Kubernetes is newer and accepts it, pass --no-validate (in a cdk8s app: `validate: false`)";

/**
 * Validates the Kubernetes fields that the config passes through. A Pulumi preview asks the API server instead.
 *
 * @throws ConfigError listing every field that does not match the Kubernetes schema
 */
export function validateKubernetesFields(spec: EtcdSpec): void {
  const keys = (jsonSchema() as Schema).properties!.config!.properties!;
  const problems = Object.entries(spec).flatMap(([key, value]) => inConfig(keys[`etcd:${key}`], value, key));
  if (problems.length > 0) throw new ConfigError(problems.map(withoutContents));
}

/** The config schema marks the keys that hold Kubernetes types. They have the same paths in the spec. */
function inConfig(schema: Schema | undefined, value: unknown, path: string): ConfigProblem[] {
  if (!schema) return [];
  const type = schema[KUBERNETES_TYPE]?.split(".").at(-1);
  if (type) return kubernetesFindings(type, value, path, IF_NEWER).map(({ found }) => found);
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value ?? {});
  return entries.flatMap(([key, each]) =>
    inConfig(schema.items ?? schema.properties?.[key], each, joinPath(path, key)),
  );
}
