import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeOnCluster, steps } from "./harness";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { lockedVersion } from "./harness/program/locked";
import { policyPack } from "./harness/program/policy-pack";
import { Project } from "./harness/program/project";
import { small } from "./harness/program/small";
import { plannedRecord } from "./harness/program/step-log";

const INSTALL_MS = 600_000;
const UPDATE_MS = 600_000;
const UP = ["up", "--yes", "--skip-preview"];

/** A program whose transform adds a label to the workload, if the variable TEAM is set. */
const TRANSFORMING = (namespace: string) => `
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "pulumi-etcd";

const labelled: pulumi.ResourceTransform = ({ type, props, opts }) => {
  if (type !== "kubernetes:apps/v1:StatefulSet") return undefined;
  const spec = pulumi.output(props.spec).apply((given) => {
    const { metadata } = given.template;
    const labels = { ...metadata.labels, team: process.env.TEAM! };
    return { ...given, template: { ...given.template, metadata: { ...metadata, labels } } };
  });
  return { props: { ...props, spec }, opts };
};

new EtcdCluster(
  "etcd",
  { name: "etcd", namespace: "${namespace}", createNamespace: false, ${small()} },
  { transforms: process.env.TEAM ? [labelled] : [] },
);
`;

/** A script that previews, creates, previews and destroys two stacks of an inline program in one process. */
const AUTOMATION = (namespaces: string[]) => `
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { EtcdCluster } from "pulumi-etcd";

const found = [];
for (const namespace of ${JSON.stringify(namespaces)}) {
  const program = async () => {
    const cluster = new EtcdCluster("etcd", { name: "etcd", namespace, createNamespace: false, ${small()} });
    return { endpoints: cluster.endpoints };
  };
  const stack = await LocalWorkspace.createOrSelectStack({ stackName: namespace, projectName: "inline", program });
  const planned = await stack.preview();
  const { outputs } = await stack.up();
  const { changeSummary } = await stack.preview({ expectNoChanges: true });
  await stack.destroy();
  found.push({ planned: planned.changeSummary.create, endpoints: outputs.endpoints.value, left: changeSummary });
}
process.stdout.write(JSON.stringify(found));
`;

describeOnCluster("a program in a project of its own, with transforms, state surgery and the Automation API", () => {
  const step = steps();
  const base = `etcd-e2e-compose-${Date.now().toString(36)}`;
  const inline = [`${base}-x`, `${base}-y`];
  let project: Project;
  let pods: string[];

  const kube = () => new Kube(environment().kubeconfig);

  async function expectNothingLeft(): Promise<void> {
    await project.pulumi("preview", "--expect-no-changes");
    expect(await kube().identities(base)).toEqual(pods);
  }

  beforeAll(async () => {
    for (const name of [base, ...inline]) {
      await kube().apply({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
    }
  });
  afterAll(async () => {
    for (const name of [base, ...inline]) await kube().delete("v1", "Namespace", name);
    project?.remove();
  }, UPDATE_MS);

  step(
    "creates the cluster",
    async () => {
      const versions = { "@pulumi/policy": lockedVersion("@pulumi/policy") };
      const program = TRANSFORMING(base);
      project = await Project.create({ main: "index.ts", program, packageManager: "npm", versions });
      await project.pulumi("stack", "init", "pets");
      await project.pulumi(...UP);
      pods = await kube().identities(base);
      expect(pods).toHaveLength(1);
    },
    INSTALL_MS,
  );

  step(
    "is refused by the policy pack if the update restarts members",
    async () => {
      const pack = policyPack(project);
      const restart = { 'stepTimeout: "2m"': 'stepTimeout: "2m", restart: "1"' };
      project.edit(restart);
      const { code, stdout } = await project.try("preview", "--policy-pack", pack);
      project.edit(Object.fromEntries(Object.entries(restart).map(([from, to]) => [to, from])));
      expect(code).not.toBe(0);
      expect(stdout).toContain("this update restarts members (restarts: 1)");
    },
    UPDATE_MS,
  );

  step(
    "fails with a transform of the workload, says why, and restarts nothing",
    async () => {
      const { code, stdout } = await project.with({ TEAM: "pets" }).try("up", "--yes");
      expect(code).not.toBe(0);
      expect(stdout).toContain(
        "this one was changed after the rolling restart, by a transform or a policy of the program, or by hand",
      );
      expect(await kube().identities(base)).toEqual(pods);
    },
    UPDATE_MS,
  );

  step(
    "restores the workload after the transform is removed, and needs none of the restarts that its preview counts",
    async () => {
      // The limit in docs/reference/plan.md. Only a successful update is compared, and this must be its only difference.
      await expect(project.pulumi("up", "--yes")).rejects.toThrow(
        "its preview:\n  restarts of members: the preview announced 1, but the update made 0\nIf the case",
      );
      await expectNothingLeft();
    },
    UPDATE_MS,
  );

  step(
    "recreates resources that were deleted from the state, and restarts nothing",
    async () => {
      const { deployment } = JSON.parse(await project.pulumi("stack", "export"));
      const { urn } = deployment.resources.find(({ type }: { type: string }) => type.endsWith(":Rollout"));
      await project.pulumi("state", "delete", urn, "--target-dependents", "--yes");
      expect(plannedRecord(await project.preview())).toEqual([]);
      await project.pulumi(...UP);
      await expectNothingLeft();
    },
    UPDATE_MS,
  );

  step(
    "still owns the cluster after the project was renamed, and restarts nothing",
    async () => {
      await project.pulumi("stack", "rename", "organization/market/pets");
      project.rename("market");
      // The CLI remembers the selected stack for each project.
      await project.pulumi("stack", "select", "pets");
      expect(plannedRecord(await project.preview())).toEqual([]);
      await project.pulumi(...UP);
      await expectNothingLeft();
    },
    UPDATE_MS,
  );

  step(
    "runs two stacks of an inline program in one process",
    async () => {
      const script = join(project.folder, "automation.mjs");
      writeFileSync(script, AUTOMATION(inline));
      const found = JSON.parse(await project.node(script));
      rmSync(script);
      expect(found).toHaveLength(2);
      for (const [index, { planned, endpoints, left }] of found.entries()) {
        expect(planned).toBeGreaterThan(7);
        expect(endpoints[0]).toContain(`.${inline[index]}.svc`);
        expect(Object.keys(left)).toEqual(["same"]);
      }
    },
    UPDATE_MS,
  );
});
