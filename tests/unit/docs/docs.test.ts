import { existsSync, globSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { anchor, headingsOf, ROOT, read, withoutCode } from "./pages";

/** Links of a page that lead to a file or heading that does not exist. */
function brokenLinks(page: string): string[] {
  const text = withoutCode(page);
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link]) => link!);
  return links.filter((link) => {
    if (/^https?:/.test(link)) return false;
    const [path, fragment] = link.split("#");
    const file = path ? relative(ROOT, resolve(ROOT, dirname(page), path)) : page;
    if (!existsSync(join(ROOT, file))) return true;
    const headings = fragment ? headingsOf(file).map(anchor) : [];
    return fragment !== undefined && !headings.includes(fragment);
  });
}

const PAGES = [...globSync("*.md", { cwd: ROOT }), ...globSync("{docs,examples,tests}/**/*.md", { cwd: ROOT })];

test.each(PAGES)("%s has no broken links", (page) => expect(brokenLinks(page)).toEqual([]));

test("docs/README.md links to every page, apart from the decision records", () => {
  const pages = globSync("**/*.md", { cwd: join(ROOT, "docs") }).filter((page) => !/^(adr|README)\b/.test(page));
  const index = read("docs/README.md");
  expect(pages).toContain("reference/keys.md");
  expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual([]);
});
