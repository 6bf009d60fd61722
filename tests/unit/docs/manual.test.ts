import { existsSync, globSync } from "node:fs";
import { join } from "node:path";
import { hostsKeysTable } from "../../../config/generate/keys";
import { anchor, headingsOf, ROOT, read } from "./pages";

const files = (pattern: string) => globSync(pattern, { cwd: ROOT });
const found = (text: string, pattern: RegExp) => [...new Set([...text.matchAll(pattern)].map(([, it]) => it!))].sort();

const README = read("README.md");
const SOURCES = files("{config,manifests,engine,components,construct,commands}/**/*.ts").map(read).join("\n");

describe("README.md", () => {
  test("shows lines of a recorded plan", () => {
    // Who leads differs from one recording to the next.
    const lines = (text: string) => text.replace(/etcd-\d/g, "member").split(/\n */);
    const shown = lines(/^```text\n(.*?)\n```$/ms.exec(README)![1]!).filter((line) => line !== "...");
    expect(shown.length).toBeGreaterThan(2);
    expect(lines(read("docs/previews/add-tls.txt"))).toEqual(expect.arrayContaining(shown));
  });

  test("is short, and begins with the demo, the tests and the tutorial", () => {
    const lines = README.trimEnd().split("\n");
    expect(lines.length).toBeLessThanOrEqual(130);
    for (const start of ["`make demo`", "`make test`", "npm test`", "](docs/tutorial.md)"])
      expect(lines.slice(0, 20).join("\n")).toContain(start);
  });
});

test("the pages name only targets that the Makefile has", () => {
  const pages = [...files("*.md"), ...files("docs/**/*.md")].map(read).join("\n");
  const named = found(pages, /`make ([a-z][a-z0-9 -]*)/g).flatMap((targets) => targets.trim().split(" "));
  expect(named).toContain("demo");
  expect(named.filter((target) => !read("Makefile").includes(`\n${target}:`))).toEqual([]);
});

// The sections of failure codes and of alerts have their own tests.
test("the pages and headings that messages and stack files name exist", () => {
  const texts = [SOURCES, ...files("stacks/*.yaml").map(read)].join("\n");
  const named = [...texts.matchAll(/(docs\/[\w/-]+\.md)(?:#([\w-]+)|(?:(?: says)? \(|, )([A-Z][\w ]+)\))?/g)];
  const missing = named.filter(
    ([, page, fragment, heading]) =>
      !existsSync(join(ROOT, page!)) ||
      (fragment && !headingsOf(page!).map(anchor).includes(fragment)) ||
      (heading && !headingsOf(page!).includes(heading)),
  );
  expect(named.some(([, , fragment]) => fragment) && named.some(([, , , heading]) => heading)).toBe(true);
  expect(missing.map(([text]) => text)).toEqual([]);
});

test("docs/reference/metadata.md has the labels, annotations and finalizers of the code", () => {
  const listed = found(read("docs/reference/metadata.md"), /`(pulumi-etcd\/[\w-]+)`/g);
  expect(listed).toEqual(found(SOURCES, /(?<!resolve\(|apiVersion: )"(pulumi-etcd\/[\w-]+)"/g));
});

test("docs/reference/hosts-keys.md matches the schema (`make schema` writes it)", () => {
  expect(read("docs/reference/hosts-keys.md")).toBe(hostsKeysTable());
});
