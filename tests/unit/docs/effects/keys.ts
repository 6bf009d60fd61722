import { type SchemaNode, schemaOf, schemas } from "../../../../config/input";

/** Every key that has a value of its own, which sections have not. */
export function valueKeys({ properties = {} } = schemaOf(schemas().clusterConfig), prefix = ""): string[] {
  return Object.entries(properties).flatMap(([key, node]: [string, SchemaNode]) => {
    if (node.items?.properties) return valueKeys(node.items, `${prefix}${key}[].`);
    return node.properties ? valueKeys(node, `${prefix}${key}.`) : [`${prefix}${key}`];
  });
}
