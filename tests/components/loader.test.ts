import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loader } from "../../components/resources/loader";

let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "loader-"));
});
afterEach(() => rmSync(root, { recursive: true }));

/** Puts a package with that name, and a provider that answers, into a folder of modules. */
function install(modules: string): void {
  const folder = join(root, modules, "pulumi-etcd");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), '{"name":"pulumi-etcd","exports":{"./providers":"./providers.js"}}');
  writeFileSync(join(folder, "providers.js"), 'exports.rollout = { check: async () => "found" };');
}

/** What the code from the state does in a provider process, which runs in the project's folder. */
function check(project: string): string {
  const cwd = join(root, project);
  mkdirSync(cwd, { recursive: true });
  const script = `${loader("rollout")}exports.handler().check().then(console.log)`;
  return execFileSync(process.execPath, ["-e", script], { cwd, encoding: "utf8", stdio: "pipe" }).trim();
}

test.each([
  ["of the project", "node_modules", "."],
  ["of the folder around the project", "node_modules", "apps/shop"],
  ["that pnpm has for another package of the project", "node_modules/.pnpm/node_modules", "."],
  ["that pnpm has for another package of the workspace", "node_modules/.pnpm/node_modules", "apps/shop"],
])("the package is found among the modules %s", (_, modules, project) => {
  install(modules);
  expect(check(project)).toBe("found");
});

test("an absent package is named", () => {
  expect(() => check(".")).toThrow(/Cannot find module 'pulumi-etcd\/providers'/);
});

test.each(["pulumi-etcd", "pulumi-etcd/providers"])("%s is one file", (entry) => {
  const script = `require("${entry}"); console.log(JSON.stringify(Object.keys(require.cache)))`;
  const loaded = execFileSync(process.execPath, ["-e", script], { cwd: join(__dirname, "../.."), encoding: "utf8" });
  expect(JSON.parse(loaded).filter((file) => !file.includes("node_modules"))).toHaveLength(1);
});

test("the providers load no library that a preview may do without", () => {
  const script = 'require("pulumi-etcd/providers"); console.log(Object.keys(require.cache).join("\\n"))';
  const loaded = execFileSync(process.execPath, ["-e", script], { cwd: join(__dirname, "../.."), encoding: "utf8" });
  const libraries = new Set(loaded.match(/(?<=node_modules\/)(@[^/]+\/)?[^/]+/g));
  expect(libraries).toContain("cdk8s");
  expect(
    ["zod", "ssh2", "etcd3", "@peculiar/x509", "@peculiar/asn1-x509", "fflate"].filter((name) => libraries.has(name)),
  ).toEqual([]);
});
