import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe as meaningOf } from "../../../config/generate/args-types";
import { CLUSTER_OUTLINE } from "../../../config/generate/cluster-outline";
import { arrange, renderPage } from "../../../config/generate/key-page";
import { hostsSchema, type SchemaNode, schemaOf, schemas } from "../../../config/input";

const clusterSchema = (): SchemaNode => schemaOf(schemas().clusterConfig);
const read = (page: string): string => readFileSync(join(__dirname, "../../../docs/reference", page), "utf8");

/** What a reader finds for a key: its own row, or the row that the link of an outer key leads to. */
function lookUp(page: string, key: string): string | undefined {
  const rows = [...read(page).matchAll(/^\| `(\S+)` \| (.*) \|$/gm)];
  const own = rows.find(([, name]) => name === key);
  if (own) return own[2];
  const outer = rows.filter(([, name]) => key.startsWith(`${name}.`) || key.startsWith(`${name}[].`)).at(-1);
  const link = outer && /same keys as \[`(\S+)`\]\((.*?)#/.exec(outer[2]!);
  return link ? lookUp(link[2] || page, link[1] + key.slice(outer[1]!.length)) : undefined;
}

function notFound(page: string, node: SchemaNode, path = ""): string[] {
  if (node.items) return notFound(page, node.items, `${path}[]`);
  return Object.entries(node.properties ?? {}).flatMap(([name, inner]) => {
    if (inner.deprecated) return [];
    const key = path ? `${path}.${name}` : name;
    return [...(lookUp(page, key)?.startsWith(meaningOf(inner)) ? [] : [key]), ...notFound(page, inner, key)];
  });
}

describe.each([
  ["keys.md", clusterSchema],
  ["hosts-keys.md", hostsSchema],
])("docs/reference/%s", (page, schema) => {
  test("leads to the description of every key", () => {
    expect(notFound(page, schema())).toEqual([]);
  });

  test("links from each topic to a guide", () => {
    const sections = read(page).split("\n## ").slice(1);
    const unlinked = sections.filter((text) => !/\]\(\.\.\/[\w-]+\.md/.test(text)).map((text) => text.split("\n")[0]);
    expect(unlinked).toEqual(["Essential keys", "Contents"]);
  });
});

describe("the generator", () => {
  function withNewKey(parent?: string): SchemaNode {
    const schema = clusterSchema();
    (parent ? schema.properties![parent]! : schema).properties!.added = { description: "A new key." };
    return schema;
  }

  test.each([
    ["added", undefined],
    ["tls.added", "tls"],
  ])("refuses the new key %s, which has no section", (key, parent) => {
    expect(() => arrange(withNewKey(parent), CLUSTER_OUTLINE)).toThrow(`keys.md: ${key} has no section`);
  });

  test("puts a new key beside the others if they all share a section", () => {
    const rows = arrange(withNewKey("pod"), CLUSTER_OUTLINE);
    expect(rows.find(({ key }) => key === "pod.added")?.section.title).toBe("Pods");
  });

  test.each([
    ["replica", "is not in the schema"],
    ["replicas", "is listed twice"],
  ])("refuses an outline in which %s %s", (key, fault) => {
    const sections = [...CLUSTER_OUTLINE.sections, { title: "More", introduction: "", keys: [key] }];
    expect(() => arrange(clusterSchema(), { ...CLUSTER_OUTLINE, sections })).toThrow(`${key} ${fault}`);
  });

  test("refuses an essential key that does not exist", () => {
    const outline = { ...CLUSTER_OUTLINE, essentials: { replica: "Scale." } };
    expect(() => renderPage(outline, arrange(clusterSchema(), outline))).toThrow("replica has no row");
  });
});
