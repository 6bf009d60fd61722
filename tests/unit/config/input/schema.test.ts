import { readFileSync } from "node:fs";
import { join } from "node:path";
import { jsonSchema } from "../../../../config";
import { clusterArgsTypes, hostArgsTypes, issuerArgsTypes } from "../../../../config/generate/args";
import { keysTable } from "../../../../config/generate/keys";
import { type SchemaNode, schemaOf, schemas } from "../../../../config/input";

test.each([
  ["components/arguments/args.ts", clusterArgsTypes],
  ["components/arguments/hosts-args.ts", hostArgsTypes],
  ["components/arguments/issuer-args.ts", issuerArgsTypes],
  ["docs/reference/keys.md", keysTable],
])("%s matches the schema (`make schema` writes it)", (file, text) => {
  expect(readFileSync(join(__dirname, "../../../..", file), "utf8")).toBe(text());
});

test("config/schema.json matches the schema (`make schema` writes it)", () => {
  const committed = readFileSync(join(__dirname, "../../../../config/schema.json"), "utf8");
  expect(JSON.parse(committed)).toEqual(JSON.parse(JSON.stringify(jsonSchema())));
});

test("every key has a description", () => {
  expect(undescribed(schemaOf(schemas().clusterConfig), "etcd")).toEqual([]);
});

function undescribed(node: SchemaNode, path: string): string[] {
  const own = Object.entries(node.properties ?? {}).flatMap(([key, child]) => [
    ...(child.description ? [] : [`${path}.${key}`]),
    ...undescribed(child, `${path}.${key}`),
  ]);
  return node.items ? [...own, ...undescribed(node.items, `${path}[]`)] : own;
}
