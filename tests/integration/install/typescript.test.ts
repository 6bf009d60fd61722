import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository } from "../../e2e/harness/cluster/environment";
import { installStep, pack } from "../../e2e/harness/program/archive";
import { readmeBlock } from "../../e2e/harness/program/readme";

jest.setTimeout(600_000);

// The package brings neither typescript, ts-node nor @types/node, and a project need not have them.
let project: string;
const run = (...command: string[]) => installStep(command, project, process.env);
const install = (...names: string[]) => run("npm", "install", "--ignore-scripts", ...names);

beforeAll(async () => {
  project = mkdtempSync(join(tmpdir(), "pulumi-etcd-project-"));
  writeFileSync(join(project, "package.json"), '{"name": "shop"}');
  writeFileSync(join(project, "readme.ts"), readmeBlock("## Quick start", "ts"));
  cpSync(join(repository, "index.ts"), join(project, "index.ts"));
  cpSync(join(__dirname, "compile.js"), join(project, "compile.js"));
  cpSync(join(repository, "tests/unit/releases/0.7.0/program.ts"), join(project, "released.ts"));
  await install(await pack(project, process.env));
});
afterAll(() => rmSync(project, { recursive: true, force: true }));

test("without TypeScript, Pulumi's own compiles the programs of the README and of a clone", async () => {
  expect(await run("node", "compile.js", "readme.ts", "index.ts")).toMatch(/^3\.8\./);
});

describe.each(["5.4", "5", "6"])("with TypeScript %s, but neither ts-node nor @types/node", (version) => {
  beforeAll(() => install(`typescript@${version}`));

  test("Pulumi compiles the released program", async () => {
    expect(await run("node", "compile.js", "released.ts")).toMatch(new RegExp(`^${version}\\.`));
  });
});

test("the types of every entry point compile with what the package brings", async () => {
  const entries = ["", "/cdk8s", "/providers"];
  writeFileSync(
    join(project, "all.ts"),
    entries.map((entry, index) => `export * as e${index} from "pulumi-etcd${entry}";\n`).join(""),
  );
  const options = ["--noEmit", "--strict", "--target", "es2022", "--module", "node16"];
  expect(await run("node", "node_modules/typescript/bin/tsc", ...options, "all.ts", "released.ts")).toBe("");
});
