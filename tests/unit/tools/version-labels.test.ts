import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { demandTrueLabels } from "../../../tools/version-labels";

const root = join(__dirname, "../../..");
const code = 'console.log(JSON.stringify((await import("./tools/go-tool-list.ts")).goTools))';
const tools = JSON.parse(execFileSync(process.execPath, ["--input-type=module", "-e", code], { cwd: root }).toString());
const labelled = tools.filter(({ variables }) => variables);
const check = (tool) => demandTrueLabels(tool, join(root, "tools", "modules", tool.module ?? tool.name));
const pulumi = tools.find(({ name }) => name === "pulumi");

test("every tool reports the version of its source, or one that is declared", () => {
  expect(labelled.map(({ name }) => name)).toEqual(expect.arrayContaining(["kubernetes", "pulumi"]));
  for (const tool of labelled) expect(() => check(tool)).not.toThrow();
});

test("a newer SDK in the lock file stops the build of the plugin", () => {
  const variables = { ...pulumi.variables, "main.pluginVersion": "4.99.0" };
  expect(() => check({ ...pulumi, variables })).toThrow(
    /would report the version 4\.99\.0, but its source .* 4\.25\.0/,
  );
});

test("so does a source at another commit than the one whose release is known", () => {
  const tool = tools.find(({ name }) => name === "lowest-kubernetes-plugin");
  const labels = [{ ...tool.labels[0], commit: { hash: "0123456789ab", release: "4.25.0" } }];
  expect(() => check({ ...tool, labels })).toThrow(/is 4\.0\.0-\d+-f47bc2d6f199/);
});

test("so does a version whose source nobody has named", () => {
  expect(() => check({ ...pulumi, labels: [] })).toThrow("name its source");
});

test("the page on support names the source and the label of each stand-in in one row", () => {
  const rows = readFileSync(join(root, "docs", "reference", "support.md"), "utf8").split("\n");
  const standIns = labelled.flatMap(({ labels }) => labels).filter(({ standsInFor }) => standsInFor);
  expect(standIns).toHaveLength(2);
  for (const { standsInFor, commit } of standIns)
    expect(rows.filter((row) => row.includes(standsInFor) && row.includes(commit.release))).toHaveLength(1);
});
