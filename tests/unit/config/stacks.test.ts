import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { parseSpec } from "../../../config";

const folder = join(__dirname, "../../../stacks");
const stacks = readdirSync(folder).filter((file) => /^Pulumi\..*\.yaml$/.test(file));

/** The stack config as the program reads it, without the prefix `etcd:`. */
function configOf(file: string): Record<string, unknown> {
  const { config } = parse(readFileSync(join(folder, file), "utf8")) as { config: Record<string, unknown> };
  const own = Object.entries(config).filter(([key]) => key.startsWith("etcd:"));
  return Object.fromEntries(own.map(([key, value]) => [key.slice("etcd:".length), value]));
}

test("the example stacks exist", () => {
  expect(stacks).toEqual(expect.arrayContaining(["Pulumi.local.yaml", "Pulumi.production.yaml"]));
});

test.each(stacks)("%s is valid and has no warnings", (file) => {
  expect(parseSpec(configOf(file)).warnings).toEqual([]);
});
