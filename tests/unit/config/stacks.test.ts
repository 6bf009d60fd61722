import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { parseSpec } from "../../../config";

const folder = join(__dirname, "../../../stacks");
const stacks = readdirSync(folder).filter((file) => /^Pulumi\..*\.yaml$/.test(file));

/** The stack config as the program reads it, without the prefix `etcd:`. */
function configOf(file: string, place = folder): Record<string, unknown> {
  const { config } = parse(readFileSync(join(place, file), "utf8")) as { config: Record<string, unknown> };
  const own = Object.entries(config).filter(([key]) => key.startsWith("etcd:"));
  return Object.fromEntries(own.map(([key, value]) => [key.slice("etcd:".length), value]));
}

test("the example stacks exist", () => {
  expect(stacks).toEqual(expect.arrayContaining(["Pulumi.local.yaml", "Pulumi.production.yaml"]));
});

test.each(stacks)("%s is valid and has no warnings", (file) => {
  expect(parseSpec(configOf(file)).warnings).toEqual([]);
});

test("whoever runs the production stack of 0.5.0 keeps every port and the version of etcd after a pull", () => {
  const released = configOf("Pulumi.production.yaml", join(__dirname, "../releases/0.5.0"));
  const pulled = configOf("Pulumi.production.yaml");
  // Without the key, a running cluster keeps its version: see ../releases/default-version.test.ts.
  expect(parseSpec({ version: released.version, ...pulled }).spec).toEqual(parseSpec(released).spec);
});
