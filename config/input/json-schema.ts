import * as z from "zod";
import { clusterConfig } from "./cluster";
import { hostsConfig } from "./hosts";

/** The parts of a JSON schema that this program reads. */
export interface SchemaNode {
  properties?: Record<string, SchemaNode>;
  additionalProperties?: boolean | SchemaNode;
  items?: SchemaNode;
  [keyword: string]: unknown;
}

/** JSON schema of the values that a zod schema accepts. */
export function schemaOf(schema: z.ZodType): SchemaNode {
  return z.toJSONSchema(schema, { io: "input", override: ({ jsonSchema }) => withoutNoise(jsonSchema) }) as SchemaNode;
}

/** Removes empty defaults, and the limits that zod adds to every integer. */
function withoutNoise(node: z.core.JSONSchema.BaseSchema): void {
  if (["{}", "[]"].includes(JSON.stringify(node.default))) delete node.default;
  if (node.minimum === Number.MIN_SAFE_INTEGER) delete node.minimum;
  if (node.maximum === Number.MAX_SAFE_INTEGER) delete node.maximum;
}

/** JSON schema of the keys of `EtcdHosts`. */
export function hostsSchema(): SchemaNode {
  return schemaOf(hostsConfig);
}

/** JSON schema of a stack's config file (`Pulumi.<stack>.yaml`), for editors. */
export function jsonSchema(): Record<string, unknown> {
  const { $schema, properties = {} } = schemaOf(clusterConfig);
  const names = Object.keys(properties);
  return {
    $schema,
    title: "Stack config of pulumi-etcd",
    type: "object",
    properties: {
      config: {
        type: "object",
        properties: Object.fromEntries(names.map((name) => [`etcd:${name}`, properties[name]])),
        // Unknown keys are errors only in the `etcd` namespace, not in others such as `kubernetes:context`.
        patternProperties: { [`^etcd:(?!(${names.join("|")})$)`]: false },
      },
    },
  };
}
