import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { UserError } from "../errors.ts";

export const PETSET_GROUP = "apps.k8s.appscode.com";

/** Where an API server publishes the schema of StatefulSet. */
export const APPS_OPENAPI = "/openapi/v3/apis/apps/v1";

interface Schema {
  $ref?: string;
  allOf?: Schema[];
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema;
  items?: Schema;
  "x-kubernetes-list-map-keys"?: string[];
  [keyword: string]: unknown;
}

export interface OpenApi {
  components: { schemas: Record<string, Schema> };
}

/** The file with KubeDB's definition of PetSet; undefined unless PULUMI_ETCD_CRDS is set. */
export function kubeDbDefinition(folder: string | undefined = process.env.PULUMI_ETCD_CRDS): string | undefined {
  if (!folder) return undefined;
  const file = resolve(folder, `${PETSET_GROUP}_petsets.yaml`);
  if (existsSync(file)) return file;
  throw new UserError(
    `PULUMI_ETCD_CRDS is "${folder}", but there is no ${file}. Name a folder with that file of KubeDB, or unset the variable for a derived definition`,
  );
}

/** A stand-in for KubeDB's definition: the API server's StatefulSet, with the name of a placement policy. */
export function derivedDefinition(apps: OpenApi): object {
  const spec = structural(apps, { $ref: "io.k8s.api.apps.v1.StatefulSetSpec" });
  const status = structural(apps, { $ref: "io.k8s.api.apps.v1.StatefulSetStatus" });
  const podPlacementPolicy = { type: "object", properties: { name: { type: "string" } } };
  const properties = { spec: { ...spec, properties: { ...spec.properties, podPlacementPolicy } }, status };
  // A PodDisruptionBudget learns the number of pods from `scale`.
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `petsets.${PETSET_GROUP}` },
    spec: {
      group: PETSET_GROUP,
      scope: "Namespaced",
      names: { kind: "PetSet", plural: "petsets" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          subresources: { status: {}, scale },
          schema: { openAPIV3Schema: { type: "object", properties } },
        },
      ],
    },
  };
}

/** Keywords that validate a value, or tell server-side apply how to merge it. */
const KEPT = /^(type|format|enum|required|x-kubernetes-(list-type|list-map-keys|map-type))$/;

/**
 * The schema as a CustomResourceDefinition allows it: without references and alternatives. Most published defaults are Go's
 * zero values, which would satisfy `required`. So only `keys`, the fields that identify an item of a list, keep theirs.
 */
function structural(apps: OpenApi, given: Schema, keys: string[] = []): Schema {
  const schema = { ...referenced(apps, given), ...given };
  // Quantities and ports.
  if (schema.oneOf) return { "x-kubernetes-int-or-string": true };
  const result: Schema = Object.fromEntries(Object.entries(schema).filter(([keyword]) => KEPT.test(keyword)));
  if (schema.items) result.items = structural(apps, schema.items, schema["x-kubernetes-list-map-keys"]);
  if (schema.additionalProperties) result.additionalProperties = structural(apps, schema.additionalProperties);
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    const needsDefault = keys.includes(name) && !(schema.required as string[] | undefined)?.includes(name);
    result.properties ??= {};
    result.properties[name] = { ...structural(apps, field), ...(needsDefault && { default: field.default }) };
  }
  return result;
}

function referenced(apps: OpenApi, { $ref, allOf }: Schema): Schema {
  const name = ($ref ?? allOf?.[0]?.$ref)?.split("/").at(-1);
  if (name === undefined) return {};
  const schema = apps.components.schemas[name];
  if (!schema) throw new UserError(`${APPS_OPENAPI} has no ${name}: set PULUMI_ETCD_CRDS to use KubeDB's definition`);
  return schema;
}
