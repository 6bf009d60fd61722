import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installStep, pack } from "../../e2e/harness/program/archive";
import { installAsReadmeSays } from "../../e2e/harness/program/readme-install";

jest.setTimeout(600_000);

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "pulumi-etcd-project-"));
  writeFileSync(join(project, "package.json"), '{"name": "shop"}');
});
afterEach(() => rmSync(project, { recursive: true, force: true }));

/** What the README's program imports, what Pulumi starts, and the other entry points. */
async function expectToLoad(): Promise<void> {
  const script = `
    require.resolve("@pulumi/pulumi/cmd/dynamic-provider");
    require("@pulumi/kubernetes");
    console.log(require("pulumi-etcd").EtcdCluster.name, require("pulumi-etcd/cdk8s").EtcdCluster.name);
    console.log(typeof require("pulumi-etcd/providers").rollout.check);`;
  const printed = await installStep([process.execPath, "-e", script], project, process.env);
  expect(printed).toBe("EtcdCluster EtcdCluster\nfunction\n");
}

// The second installation is that of a colleague, or of CI. It builds the package again, so only the npm that restricts git URLs runs it.
test.each([
  { npm: "npm@10", how: "from a git URL", more: "" },
  { npm: "npm@12", how: "from a git URL, and again from its lock", more: "npm ci" },
])("$npm installs $how", async ({ npm, more }) => {
  await installAsReadmeSays(project, npm, ["git"], more);
  await expectToLoad();
  expect(["typescript", "ts-node"].filter((name) => existsSync(join(project, "node_modules", name)))).toEqual([]);
});

const FROM_ARCHIVE = "npm install ./pulumi-etcd-*.tgz";

test("npm@12 packs an archive in a clone, and installs it", async () => {
  await installAsReadmeSays(project, "npm@12", ["pack"], FROM_ARCHIVE);
  await expectToLoad();
});

// From here on with the archive of `make build`, which saves a build each.
test("npm@11 installs an archive", async () => {
  await pack(project, process.env);
  await installAsReadmeSays(project, "npm@11", [], FROM_ARCHIVE);
  await expectToLoad();
});

test.each(["pnpm@10", "pnpm@11", "pnpm@12"])("%s installs an archive, and again from its lock", async (pnpm) => {
  await pack(project, process.env);
  await installAsReadmeSays(project, pnpm, ["pnpm"], "rm -r node_modules; pnpm install --frozen-lockfile");
  await expectToLoad();
  const installed = readdirSync(join(project, "node_modules", ".pnpm"));
  expect(installed.filter((name) => /^(typescript|ts-node)@/.test(name))).toEqual([]);
});
