import { clusterConfig, type SchemaNode, schemaOf } from "../input";
import { describe } from "./args-types";

const HEADER = `# All config keys

This table is made from [config/schema.json](../config/schema.json) by \`make schema\`.
[Configuration](../configuration.md) explains how the keys fit together; [What each config key changes](effects.md) has the
fields of the Kubernetes objects.

| key | meaning |
|---|---|
`;

/** Content of `docs/reference/keys.md`. */
export function keysTable(): string {
  const rows = rowsOf(schemaOf(clusterConfig), "");
  return `${HEADER}${rows.map(([key, meaning]) => `| \`${key}\` | ${escaped(meaning)} |\n`).join("")}`;
}

type Row = [key: string, meaning: string];

/** A row for each key, with those of sections and lists after it. */
function rowsOf({ properties = {} }: SchemaNode, prefix: string): Row[] {
  return Object.entries(properties).flatMap(([key, node]): Row[] => {
    const path = `${prefix}${key}`;
    const inner = node.items ? rowsOf(node.items, `${path}[].`) : rowsOf(node, `${path}.`);
    return [[path, describe(node)], ...inner];
  });
}

function escaped(text: string): string {
  return text.replaceAll("|", "\\|");
}
