import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";

const ROOT = join(__dirname, "../../..");
const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

/** The anchor that GitHub gives a heading. */
function anchor(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(" ", "-");
}

/** Links of a page that lead to a file or heading that does not exist. */
function brokenLinks(page: string): string[] {
  const text = read(page).replace(/^ *```.*?^ *```/gms, "");
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link]) => link!);
  return links.filter((link) => {
    if (/^https?:/.test(link)) return false;
    const [path, fragment] = link.split("#");
    const file = path ? relative(ROOT, resolve(ROOT, dirname(page), path)) : page;
    if (!existsSync(join(ROOT, file))) return true;
    const headings = fragment ? [...read(file).matchAll(/^#+ (.*)$/gm)].map(([, heading]) => anchor(heading!)) : [];
    return fragment !== undefined && !headings.includes(fragment);
  });
}

const PAGES = [...globSync("*.md", { cwd: ROOT }), ...globSync("{docs,examples,tests}/**/*.md", { cwd: ROOT })];

test.each(PAGES)("%s has no broken links", (page) => expect(brokenLinks(page)).toEqual([]));
