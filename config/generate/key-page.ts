import type { SchemaNode } from "../input";
import { describe } from "./args-types";

/** How a reference page arranges the keys of a schema. */
export interface Outline {
  file: string;
  /** The title and the first paragraphs. */
  opening: string;
  /** The keys that most configs need, each with what it is for. */
  essentials: Record<string, string>;
  sections: Section[];
}

export interface Section {
  title: string;
  /** Links to the guide. */
  introduction: string;
  /** Each key includes its nested keys, unless the outline lists any of them: then it must list them all. */
  keys: string[];
}

/** A key and its position on a page. */
export interface Row {
  key: string;
  node: SchemaNode;
  file: string;
  section: Section;
  /** An earlier row that already lists the same nested keys. */
  sameAs?: Row | undefined;
}

/** With fewer keys, repeating them reads better than a cross-reference. */
const LEAST_SHARED_KEYS = 3;

/**
 * The rows of a page, in order. `elsewhere`: rows of another page that this page may link to.
 *
 * @throws if the outline and the schema do not have the same keys
 */
export function arrange(schema: SchemaNode, { file, sections }: Outline, elsewhere: Row[] = []): Row[] {
  const nodes = new Map(keysBelow(schema));
  const listed = sections.flatMap(({ keys }) => keys);
  const keysOf = (top: string): string[] =>
    listed.some((key) => isBelow(key, top)) ? [top] : [top, ...[...nodes.keys()].filter((key) => isBelow(key, top))];
  checkPlaces(file, [...nodes.keys()], listed.flatMap(keysOf));

  const rows: Row[] = [];
  for (const section of sections) {
    for (const key of section.keys.flatMap(keysOf)) {
      if (rows.some((row) => row.sameAs && isBelow(key, row.key))) continue;
      const node = nodes.get(key)!;
      rows.push({ key, node, file, section, sameAs: firstAlike(node, [...elsewhere, ...rows]) });
    }
  }
  return rows;
}

function checkPlaces(file: string, known: string[], placed: string[]): void {
  const faults = [
    ...known.filter((key) => !placed.includes(key)).map((key) => `${key} has no section`),
    ...placed.filter((key) => !known.includes(key)).map((key) => `${key} is not in the schema`),
    ...placed.filter((key, index) => placed.indexOf(key) < index).map((key) => `${key} is listed twice`),
  ];
  if (faults.length > 0) throw new Error(`${file}: ${faults.join(", ")}. Correct its outline in config/generate.`);
}

function firstAlike(node: SchemaNode, rows: Row[]): Row | undefined {
  if (keysBelow(node).length < LEAST_SHARED_KEYS) return undefined;
  const inner = JSON.stringify(fieldsOf(node));
  return rows.find((row) => JSON.stringify(fieldsOf(row.node)) === inner);
}

function fieldsOf(node: SchemaNode): Record<string, SchemaNode> {
  const fields = Object.entries((node.items ?? node).properties ?? {});
  return Object.fromEntries(fields.filter(([, field]) => !field.deprecated));
}

function keysBelow(parent: SchemaNode, prefix = ""): [key: string, node: SchemaNode][] {
  return Object.entries(fieldsOf(parent)).flatMap(([name, node]): [string, SchemaNode][] => [
    [prefix + name, node],
    ...keysBelow(node, `${prefix}${name}${node.items ? "[]" : ""}.`),
  ]);
}

function isBelow(key: string, top: string): boolean {
  return key.startsWith(`${top}.`) || key.startsWith(`${top}[].`);
}

/** The page in Markdown. */
export function renderPage({ file, opening, essentials, sections }: Outline, rows: Row[]): string {
  const essential = Object.entries(essentials).map(([key, purpose]) => {
    const row = rows.find((each) => each.key === key);
    if (!row) throw new Error(`${file}: the essential key ${key} has no row. Correct its outline in config/generate.`);
    return [link(row, file), purpose];
  });
  const contents = sections.map(({ title, keys }) => [`[${title}](#${anchor(title)})`, keys.map(code).join(", ")]);
  const topics = sections.flatMap((section) => {
    const cells = rows.filter((row) => row.section === section).map((row) => [code(row.key), meaning(row)]);
    return [`## ${section.title}`, section.introduction, table(["key", "meaning"], cells)];
  });
  const blocks = [
    opening,
    "## Essential keys",
    table(["key", "use it to"], essential),
    "## Contents",
    table(["section", "keys"], contents),
    ...topics,
  ];
  return `${blocks.join("\n\n")}\n`;
}

function meaning({ node, file, sameAs }: Row): string {
  if (!sameAs) return describe(node);
  const where = sameAs.file === file ? "" : " on Kubernetes";
  const names = Object.keys(fieldsOf(node)).map(code).join(", ");
  return `${describe(node)} It has the same keys as ${link(sameAs, file)}${where}: ${names}.`;
}

function link({ key, file, section }: Row, from: string): string {
  return `[${code(key)}](${file === from ? "" : file}#${anchor(section.title)})`;
}

function anchor(title: string): string {
  return title
    .toLowerCase()
    .replace(/[^\w -]/g, "")
    .replaceAll(" ", "-");
}

function code(text: string): string {
  return `\`${text}\``;
}

function table(head: [string, string], rows: string[][]): string {
  const line = (cells: string[]): string => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), "|---|---|", ...rows.map(line)].join("\n");
}
