import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeOnCluster, steps } from "./harness";
import { environment, repository } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { lockedVersion } from "./harness/program/locked";
import { policyPack } from "./harness/program/policy-pack";
import { Project } from "./harness/program/project";
import { keyIds, toDelete } from "./outputs/origin";
import { program } from "./outputs/program";

const STEP_MS = 600_000;
const UP = ["up", "--yes", "--skip-preview"];

describeOnCluster("components whose arguments are Outputs of other resources", () => {
  const step = steps();
  const home = `etcd-e2e-outputs-${Date.now().toString(36)}`;
  const other = `${home}-other`;
  const kube = (): Kube => new Kube(environment().kubeconfig);
  let project: Project;
  let created: string[];

  async function identities(): Promise<string[]> {
    const objects = await kube().identities(home, [
      ["v1", "Pod"],
      ["v1", "Service"],
      ["v1", "Secret"],
      ["v1", "PersistentVolumeClaim"],
      ["apps/v1", "StatefulSet"],
      ["batch/v1", "CronJob"],
      ["cert-manager.io/v1", "Issuer"],
      ["cert-manager.io/v1", "Certificate"],
    ]);
    return [...objects.filter((each) => !each.startsWith("Secret leaf ")), ...(await keyIds(project))];
  }

  async function expectRefused(env: NodeJS.ProcessEnv, command: string[], says: string): Promise<void> {
    const { code, stdout, stderr } = await project.with(env).try(...command);
    expect(stdout + stderr).toContain(says);
    expect(code).not.toBe(0);
    expect(await identities()).toEqual(created);
  }

  /** The verdict of the filter in docs/updates.md on a preview that succeeds. */
  async function passesInCi(env: NodeJS.ProcessEnv, ...flags: string[]): Promise<boolean> {
    const [, filter] = /jq -e '([^']+)'/.exec(readFileSync(join(repository, "docs/updates.md"), "utf8"))!;
    const input = await project.with(env).pulumi("preview", "--json", ...flags);
    const { stdout, error } = spawnSync("jq", [filter!], { input, encoding: "utf8" });
    if (error) throw error;
    return JSON.parse(stdout);
  }

  afterAll(async () => {
    for (const name of [home, other]) await kube().delete("v1", "Namespace", name);
    project?.remove();
  }, STEP_MS);

  step(
    "are created after these",
    async () => {
      await kube().apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: other } });
      const [storage] = await kube().list("storage.k8s.io/v1", "StorageClass");
      const versions = Object.fromEntries(["@pulumi/tls", "@pulumi/policy"].map((name) => [name, lockedVersion(name)]));
      const env = { CLASS: storage!.metadata.name, PROTECT: "option" };
      project = await Project.create({
        main: "index.ts",
        program: program(home),
        packageManager: "npm",
        linked: true,
        versions,
        env,
      });
      await project.pulumi("stack", "init", "dev");
      await project.pulumi("up", "--yes");
      created = await identities();
      expect(created.filter((each) => each.startsWith("Pod "))).toHaveLength(4);
    },
    STEP_MS,
  );

  // Pulumi goes by the protection in the state, which the previous update has stored. The option protects every child.
  for (const [fate, PROTECT] of [
    ["deleted first", "option"],
    ["replaced", "none"],
    ["deleted first", "none"],
  ]) {
    step(
      `keep everything if the origin is ${fate} (protect: ${PROTECT})`,
      async () => {
        project = project.with({ PROTECT, FATE: `${fate} ${PROTECT}` });
        expect(await toDelete(project)).toEqual([]);
        await project.pulumi(...UP);
        expect(await identities()).toEqual(created);
      },
      STEP_MS,
    );
  }

  step(
    "with the dependencies of an earlier release, ask for one plain update first",
    async () => {
      const state = JSON.parse(await project.pulumi("stack", "export"));
      const { resources } = state.deployment;
      const origin = resources.find(({ urn }) => urn.endsWith("::origin")).urn;
      for (const each of resources.filter(({ dependencies }) => dependencies?.includes(origin))) {
        const merged = Object.keys(each.inputs).filter((key) =>
          /^(__)?(metadata|spec|place|issuer|namespace)$/.test(key),
        );
        each.propertyDependencies = Object.fromEntries(merged.map((key) => [key, [origin]]));
      }
      writeFileSync(join(project.folder, "old.json"), JSON.stringify(state));
      await project.pulumi("stack", "import", "--file", "old.json");
      const change = { FATE: "deleted first again" };
      await expectRefused(change, UP, "Run pulumi up once without that change");
      await project.pulumi(...UP);
      project = project.with(change);
      await project.pulumi(...UP);
      expect(await identities()).toEqual(created);
    },
    STEP_MS,
  );

  step(
    "warn of a namespace that the preview does not know, and refuse another one before they replace anything",
    async () => {
      project = project.with({ FATE: "updated again" });
      const moved = { NAMESPACE: other };
      expect(await project.with(moved).pulumi("preview")).toContain(`this preview assumes that it stays "${home}"`);
      expect(await passesInCi(moved)).toBe(false);
      await expectRefused(moved, ["preview", "--policy-pack", policyPack(project)], "the preview does not know yet");
      for (const command of [UP, ["preview"]])
        await expectRefused(moved, command, `etcd:namespace = "${other}": cannot be changed on a running cluster`);
      expect(await kube().list("v1", "Service", other)).toEqual([]);
      await project.pulumi(...UP);
      expect(await identities()).toEqual(created);
    },
    STEP_MS,
  );

  step(
    "refuse the replacement of their Namespace, and one that Pulumi could delete",
    async () => {
      const replace = ["--replace", "**:Namespace::home"];
      const says = "comes from a Namespace that this update would replace";
      await expectRefused({}, [...UP, ...replace], says);
      await expectRefused({ CREATES_FIRST: "1" }, ["preview", ...replace], says);
      await expectRefused({ DELETABLE: "1" }, ["preview"], "with the option { retainOnDelete: true }");
    },
    STEP_MS,
  );

  step(
    "let the check for CI and the policy pack notice a real replacement",
    async () => {
      const policy = ["preview", "--policy-pack", policyPack(project)];
      expect(await passesInCi({})).toBe(true);
      await project.pulumi(...policy, "--expect-no-changes");
      const replace = ["--replace", "**:StatefulSet::ca"];
      expect(await passesInCi({}, ...replace)).toBe(false);
      const renamed = { ISSUER_NAME: "renamed" };
      expect(await project.with(renamed).pulumi("preview")).toContain(
        `the new name replaces the CA ${home}/spare-ca-1`,
      );
      expect(await passesInCi(renamed)).toBe(false);
      await expectRefused(renamed, policy, `this update replaces the CA ${home}/spare-ca-1`);
    },
    STEP_MS,
  );

  step(
    "move an issuer only with a new generation",
    async () => {
      await expectRefused({ ISSUER_NAMESPACE: other }, UP, "set etcd:generation to 2 as well");
      project = project.with({ ISSUER_NAMESPACE: other, GENERATION: "2" });
      await project.pulumi(...UP);
      expect(await kube().get("cert-manager.io/v1", "Issuer", "spare-ca-2", other)).toBeDefined();
    },
    STEP_MS,
  );

  step(
    "are deleted before their origins, also by a destroy that targets these",
    async () => {
      const targets = ["**::origin", "**:Namespace::home"].flatMap((urn) => ["--target", urn]);
      const lines = (
        await project.pulumi("destroy", "--yes", "--skip-preview", ...targets, "--target-dependents")
      ).split("\n");
      const last = lines.findLastIndex((line) => /(etcd:Identity \w+|IssuerSecret shared-1) deleted/.test(line));
      expect(last).toBeGreaterThan(0);
      expect(lines.findIndex((line) => / (origin|home) deleting/.test(line))).toBeGreaterThan(last);
    },
    STEP_MS,
  );
});
