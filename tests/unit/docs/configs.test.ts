import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { classify, parseSpec } from "../../../config";

const ROOT = join(__dirname, "../../..");

/** The stack configs in a page, with or without the line `config:`, also in lists. */
function configsOf(page: string): Record<string, unknown>[] {
  const blocks = [...readFileSync(join(ROOT, page), "utf8").matchAll(/^ *```yaml\n(.*?)^ *```$/gms)];
  return blocks
    .filter(([, text]) => /^ *etcd:\w/m.test(text!))
    .map(([, text]) => parse(text!))
    .map((block) => block.config ?? block);
}

const PAGES = ["README.md", ...globSync("docs/**/*.md", { cwd: ROOT })];
const CONFIGS = PAGES.flatMap((page) => configsOf(page).map((config) => [page, config] as const));

test("the docs have stack configs", () => expect(CONFIGS).not.toEqual([]));

test.each(CONFIGS)("the config in %s is valid", (_, config) => {
  const keys = Object.entries(config).map(([key, value]) => [key.replace(/^etcd:/, ""), value]);
  expect(parseSpec(Object.fromEntries(keys)).warnings).toEqual([]);
});

test("the configs beside KubeDB's four requests are the operations that docs/kubedb.md names", () => {
  const page = readFileSync(join(ROOT, "docs/kubedb.md"), "utf8");
  const rows = [...page.matchAll(/\}` \| (?:`(.+)`|not set) \| `(\w+)` \|$/gm)];
  const specs = [{}, ...rows.map(([, tls]) => (tls ? { tls: parse(tls) } : {}))].map((keys) => parseSpec(keys).spec);
  expect(rows).toHaveLength(4);
  expect(rows.map((_, index) => classify(specs[index], specs[index + 1]!).kind)).toEqual(rows.map((row) => row[2]));
});

test("no guide has the key `defaults`, which has no effect", () => {
  const guides = PAGES.filter((page) => !/upgrading|CHANGELOG/.test(page));
  expect(guides.filter((page) => /\bdefaults:? 2/.test(readFileSync(join(ROOT, page), "utf8")))).toEqual([]);
});
