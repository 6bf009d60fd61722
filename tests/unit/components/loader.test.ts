import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loader } from "../../../components/resources/loader";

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
