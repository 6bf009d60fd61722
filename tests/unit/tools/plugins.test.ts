import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(__dirname, "../../..");
const manifest = (folder: string) => JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));

const { dependencies } = manifest(".");
const { packages: locked } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8"));
const packages = Object.keys(dependencies).filter((name) =>
  Boolean(name.startsWith("@pulumi/") && manifest(`node_modules/${name}`).pulumi?.resource),
);

test("there are packages that need a plugin", () => {
  expect(packages).toContain("@pulumi/kubernetes");
});

// The CLI looks for a plugin of exactly the version that the npm package names, and downloads it if there is none.
describe.each(packages)("%s", (name) => {
  test("is locked to the version of the plugin that it asks for", () => {
    const { pulumi } = manifest(`node_modules/${name}`);
    expect(locked[`node_modules/${name}`].version).toBe(pulumi.version);
  });

  test("has a plugin among the tools", () => {
    const plugin = `pulumi-resource-${name.slice("@pulumi/".length)}`;
    expect(readFileSync(join(root, "tools", "go-tool-list.ts"), "utf8")).toContain(`: "${plugin}"`);
  });
});

// One process can't use two copies of the SDK: resources of the one are not understood by the engine's client of the other.
test("a program of one's own brings its own release of the SDK, which the package uses as well", () => {
  for (const name of ["@pulumi/pulumi", ...packages]) expect(dependencies[name]).toMatch(/^\^\d+\.\d+\.\d+$/);
});
