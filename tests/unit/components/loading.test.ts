import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(__dirname, "../../..");
const node = (...args: string[]) => execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" });

/** The libraries that a new process has loaded after this script. */
function loadedBy(script: string): string[] {
  const files: string[] = JSON.parse(node("-p", `${script}; JSON.stringify(Object.keys(require.cache))`));
  return files.flatMap((file) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? []);
}

test.each([
  ["pulumi-etcd", "EtcdCluster"],
  ["pulumi-etcd/providers", "rollout"],
])("%s has its names for import", (entry, exported) => {
  const script = `import { ${exported} } from "${entry}"; console.log(Boolean(${exported}))`;
  expect(node("--input-type=module", "-e", script)).toBe("true\n");
});

test("the components take their libraries from node_modules, where a user can override them", () => {
  const libraries = loadedBy('require("pulumi-etcd"); require("./dist/config").parseSpec({})');
  expect(libraries).toEqual(expect.arrayContaining(["cdk8s", "yaml", "zod"]));
});

test("the providers load no library that a preview may do without", () => {
  const libraries = loadedBy('require("pulumi-etcd/providers")');
  expect(libraries).toEqual(expect.arrayContaining(["ws", "yaml"]));
  const onDemand = ["ssh2", "etcd3", "cross-spawn", "@peculiar/asn1-x509", "reflect-metadata", "fflate", "zod"];
  expect(onDemand.filter((name) => libraries.includes(name))).toEqual([]);
});

test("the provider code in the states of all releases finds today's providers, as a refresh or destroy needs", () => {
  const stored = globSync(join(__dirname, "states/**/*.json")).flatMap(
    (file) => readFileSync(file, "utf8").match(/(?<="__provider": )"exports.*"/g) ?? [],
  );
  const codes = [...new Set(stored)];
  expect(codes.length).toBeGreaterThan(20);
  const input = `
    for (const provider of Object.values(require("pulumi-etcd/providers"))) provider.delete = () => console.log("found");
    for (const code of [${codes}]) {
      const loaded = {};
      new Function("exports", "require", code)(loaded, require);
      loaded.handler().delete();
    }`;
  expect(execFileSync(process.execPath, { cwd: ROOT, encoding: "utf8", input })).toBe("found\n".repeat(codes.length));
});
