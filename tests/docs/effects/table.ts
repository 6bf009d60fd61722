import { type SchemaNode, schemaOf, schemas } from "../../../config/input";
import { differences } from "./difference";
import { objectsFor } from "./objects";
import { configsFor, SAMPLES, STEERING } from "./samples";

const HEADER = `# What each config key changes

[All config keys](keys.md) says what the keys mean. \`make schema\` makes this table: it renders the objects with and
without the example. \`tests/docs/effects.test.ts\` has a test for each row.

| key | example | what changes |
|---|---|---|
`;

const STEERING_HEADER = `
## Keys that change no object

| key | what it does | test |
|---|---|---|
`;

/** Every key that has a value of its own, which sections have not. */
export function valueKeys({ properties = {} } = schemaOf(schemas().clusterConfig), prefix = ""): string[] {
  return Object.entries(properties).flatMap(([key, node]: [string, SchemaNode]) => {
    if (node.items?.properties) return valueKeys(node.items, `${prefix}${key}[].`);
    return node.properties ? valueKeys(node, `${prefix}${key}.`) : [`${prefix}${key}`];
  });
}

/** What changes if the key has its example value. */
export async function effectOf(key: string): Promise<string> {
  const configs = configsFor(key);
  return differences(await objectsFor(configs.without), await objectsFor(configs.with)).join("; ");
}

/** Content of `docs/reference/effects.md`. */
export function effectsTable(effects: Map<string, string>): string {
  const rows = [...effects].map(([key, effect]) => `| \`${key}\` | \`${example(key)}\` | ${effect} |\n`);
  const others = Object.entries(STEERING).map(([key, [does, test]]) => {
    return `| \`${key}\` | ${does} | \`${test}\` |\n`;
  });
  return [HEADER, ...rows, STEERING_HEADER, ...others].join("");
}

function example(key: string): string {
  const text = JSON.stringify(SAMPLES[key]!.value);
  return text.length > 100 ? `${text.slice(0, 30)}...` : text;
}
