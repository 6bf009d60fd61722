import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { dependencies } from "../../package.json";

const ROOT = join(__dirname, "../..");
const node = (...args: string[]) => execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" });
const bundle = (name: string) => readFileSync(join(ROOT, `dist/${name}.bundle.cjs`), "utf8");
const libraryOf = (path: string) => /^(@[^/]+\/)?[^/]+/.exec(path)![0];

function loadedBy(entry: string): string[] {
  return JSON.parse(node("-p", `require("${entry}"); JSON.stringify(Object.keys(require.cache))`));
}

describe.each([
  ["pulumi-etcd", "components", "EtcdCluster"],
  ["pulumi-etcd/providers", "providers", "rollout"],
])("%s", (entry, name, exported) => {
  test("is one file behind the cache", () => {
    const own = loadedBy(entry).filter((file) => !file.includes("node_modules"));
    const files = [`${name}.cjs`, "components/code-cache.js", `${name}.bundle.cjs`];
    expect(own).toEqual(files.map((file) => join(ROOT, "dist", file)));
  });

  test("has its names for import", () => {
    const script = `import { ${exported} } from "${entry}"; console.log(Boolean(${exported}))`;
    expect(node("--input-type=module", "-e", script)).toBe("true\n");
  });

  test("requires only what the package depends on, and can do so from the cache", () => {
    const required = [...bundle(name).matchAll(/\brequire\("([^"]+)"\)/g)].map(([, path]) => path);
    expect(required).toContain("node:crypto");
    expect(required.filter((path) => !isBuiltin(path) && !(libraryOf(path) in dependencies))).toEqual([]);
    expect(bundle(name)).not.toMatch(/\bimport\(/);
    // Some are ES modules.
    expect(node("-p", `${JSON.stringify([...new Set(required)])}.every((path) => require(path))`)).toBe("true\n");
  });
});

test("the providers load no library that a preview may do without", () => {
  const libraries = loadedBy("pulumi-etcd/providers").map((file) =>
    libraryOf(file.split("node_modules/").at(-1)!.replace(/^\//, "")),
  );
  expect(libraries).toContain("ws");
  expect(["ssh2", "etcd3", "@peculiar/x509", "fflate"].filter((name) => libraries.includes(name))).toEqual([]);
});

test("zod is loaded only to validate", () => {
  const hasZod = (script: string) => node("-p", `${script}; "__zod_globalRegistry" in globalThis`);
  expect(hasZod('require("pulumi-etcd/providers")')).toBe("false\n");
  expect(hasZod('require("zod")')).toBe("true\n");
});

test("the ASN.1 parser is loaded only to read a certificate", () => {
  // The bundle wraps each file in a function, which runs when the file is first required.
  const script = `
    const session = new (require("node:inspector").Session)();
    session.connect();
    session.post("Profiler.enable");
    session.post("Profiler.startPreciseCoverage", { callCount: true });
    require("pulumi-etcd/providers");
    session.post("Profiler.takePreciseCoverage", (_, { result }) => {
      const { functions } = result.find(({ url }) => url.endsWith("providers.bundle.cjs"));
      const called = functions.filter(({ ranges }) => ranges[0].count > 0);
      console.log(JSON.stringify(called.map(({ functionName }) => functionName)));
    });`;
  const called = JSON.parse(node("-e", script));
  expect(called).toContain("node_modules/cdk8s/lib/index.js");
  expect(called.filter((name) => name.includes("@peculiar/asn1-x509"))).toEqual([]);
});

test("each library in a bundle comes with its license", () => {
  const inside = `${bundle("components")}${bundle("providers")}`.match(/(?<=^\/\/ ).*node_modules\/(@[^/]+\/)?[^/]+/gm);
  const licenses = readFileSync(join(ROOT, "dist/bundle-licenses.txt"), "utf8");
  expect(inside).toContain("node_modules/zod");
  expect([...new Set(inside)].filter((folder) => !licenses.includes(`${folder}/LICENSE`))).toEqual([]);
});
