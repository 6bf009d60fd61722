import { globSync } from "node:fs";
import { posix } from "node:path";
import { FIXED_SDK } from "../../../components/options/logging-sdks";
import { ROOT, read } from "./pages";

/** A new user reads these to get to production. If they grow, move a topic to a page for look-up. */
const FIRST_PAGES = ["README.md", "docs/tutorial.md", "docs/production.md", "docs/tls.md", "docs/clients.md"];

test("the five first pages have at most 5,300 words together, as `wc -w` counts them", () => {
  expect(FIRST_PAGES.flatMap((page) => read(page).match(/\S+/g)).length).toBeLessThanOrEqual(5300);
});

test("the index numbers these pages, and no others", () => {
  const numbered = [...read("docs/README.md").matchAll(/^\d+\. \[.*?\]\((.*?)\)/gm)];
  expect(numbered.map(([, link]) => posix.join("docs", link))).toEqual(FIRST_PAGES);
});

test("of the guides, only the advisory names the SDK release that stops logging secrets", () => {
  const guides = globSync(["*.md", "{docs,examples}/*.md"], { cwd: ROOT });
  expect(guides.filter((page) => read(page).includes(FIXED_SDK))).toEqual(["docs/security.md"]);
});

test("the README rules out the first TypeScript release that Pulumi does not accept", () => {
  const { peerDependencies } = JSON.parse(read("node_modules/@pulumi/pulumi/package.json"));
  const [, major] = /< (\d+)$/.exec(peerDependencies.typescript);
  expect(read("README.md")).toContain(`Pulumi does not support TypeScript ${major}`);
});
