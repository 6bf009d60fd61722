import { hostsSchema, type SchemaNode, schemaOf, schemas } from "../input";
import { describe } from "./args-types";

const HEADER = `# All config keys

This table is made from [config/schema.json](../../config/schema.json) by \`make schema\`.
[Configuration](../configuration.md) explains how the keys fit together.

| key | meaning |
|---|---|
`;

const HOSTS_HEADER = `# Keys of EtcdHosts

Made by \`make schema\`. [Hosts](../hosts.md) explains how they fit together, and the two arguments for certificates of your own,
\`ca\` and \`certificates\`. In \`tls.certificates\`, what needs cert-manager is refused: \`issuerRef\`, \`emailAddresses\` and
\`privateKey.rotationPolicy\`.

| key | meaning |
|---|---|
`;

/** Content of `docs/reference/keys.md`. */
export function keysTable(): string {
  return HEADER + table(rowsOf(schemaOf(schemas().clusterConfig), ""));
}

/** Content of `docs/reference/hosts-keys.md`. A section that is described elsewhere gets one row, which says where. */
export function hostsKeysTable(): string {
  const cluster = rowsOf(schemaOf(schemas().clusterConfig), "");
  const hosts = rowsOf(hostsSchema(), "");
  const common = hosts
    .filter(([key]) => key.startsWith("ssh."))
    .map(([key, meaning]): Row => [`hosts[].${key}`, meaning]);
  const rows = referring(hosts, cluster, "As [on Kubernetes](keys.md).");
  return HOSTS_HEADER + table(referring(rows, common, "As in `ssh`."));
}

/** Replaces each key that `others` has alike, with all keys below it, by one row. */
function referring(rows: Row[], others: Row[], reference: string): Row[] {
  const section = (all: Row[], top: string): string => table(all.filter(([key]) => key === top || isBelow(key, top)));
  const alike = rows.map(([key]) => key).filter((key) => section(rows, key) === section(others, key));
  return rows
    .filter(([key]) => !alike.some((top) => isBelow(key, top)))
    .map(([key, meaning]) => [key, alike.includes(key) ? reference : meaning]);
}

function isBelow(key: string, top: string): boolean {
  return key.startsWith(`${top}.`) || key.startsWith(`${top}[].`);
}

function table(rows: Row[]): string {
  return rows.map(([key, meaning]) => `| \`${key}\` | ${escaped(meaning)} |\n`).join("");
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
