import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { describeOnCluster, steps } from "./harness";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { eventually } from "./harness/eventually";
import { Project } from "./harness/program/project";
import { small } from "./harness/program/small";

const STEP_MS = 600_000;

/** A cluster and an issuer under a protected parent, whose provider has an object as its kubeconfig. */
const PROGRAM = (namespace: string): string => `
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdIssuer } from "pulumi-etcd";

const [namespace, generation] = ["${namespace}", 1];
const provider = new k8s.Provider("k", { kubeconfig: pulumi.secret(require("./kubeconfig.json")) });
const parent = new pulumi.ComponentResource("shop:index:Data", "data", {}, { protect: true, providers: [provider] });
new EtcdIssuer("shared", { namespace, generation }, { parent });
const tls = { ca: { generation }, clients: [{ name: "orders" }, { name: "billing" }] };
new EtcdCluster("etcd", { namespace, createNamespace: false, ${small()} tls }, { parent });
`;

interface Recorded {
  urn: string;
  type: string;
  external?: boolean;
  protect?: boolean;
  outputs?: Record<string, unknown>;
}

describeOnCluster("components under a protected parent", () => {
  const step = steps();
  const namespace = `etcd-e2e-options-${Date.now().toString(36)}`;
  let project: Project;

  const kube = (): Kube => new Kube(environment().kubeconfig);
  const up = (): Promise<string> => project.pulumi("up", "--yes", "--skip-preview");
  const exported = async (): Promise<{ deployment: { resources: Recorded[] } }> =>
    JSON.parse(await project.pulumi("stack", "export"));
  const isOurs = ({ urn }: Recorded): boolean => urn.includes("etcd:index:");

  async function names(filter: (each: Recorded) => unknown = () => true): Promise<string[]> {
    const ours = (await exported()).deployment.resources.filter(isOurs).filter(filter);
    return ours.map(({ urn, type }) => `${type.split(":").at(-1)} ${urn.split("::").at(-1)}`).sort();
  }

  /** As release 0.4.0 has left the state. */
  async function protectEveryChild(): Promise<void> {
    const state = await exported();
    for (const each of state.deployment.resources.filter(isOurs)) {
      each.protect = !each.external;
      delete each.outputs?.protectedByOption;
    }
    writeFileSync(join(project.folder, "old.json"), JSON.stringify(state));
    await project.pulumi("stack", "import", "--file", "old.json");
  }

  async function expectNoDestroy(): Promise<void> {
    const before = await names();
    const { code, stdout } = await project.try("destroy", "--yes", "--skip-preview");
    expect([code === 0, stdout]).toEqual([false, expect.stringMatching(/because it is protected/)]);
    expect(await names()).toEqual(before);
  }

  beforeAll(() => kube().apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }));
  afterAll(async () => {
    await kube().delete("v1", "Namespace", namespace);
    project?.remove();
  }, STEP_MS);

  step(
    "protect only what stands for the data, and cannot be destroyed",
    async () => {
      project = await Project.create({
        main: "index.ts",
        program: PROGRAM(namespace),
        packageManager: "npm",
        linked: true,
      });
      const kubeconfig: unknown = parse(readFileSync(environment().kubeconfig, "utf8"));
      writeFileSync(join(project.folder, "kubeconfig.json"), JSON.stringify(kubeconfig));
      await project.pulumi("stack", "init", "options");
      await up();
      expect(await names(({ protect }) => protect)).toEqual([
        "Protection etcd",
        "Protection shared",
        "Service etcd-pods",
        "StatefulSet etcd",
      ]);
      await expectNoDestroy();
    },
    STEP_MS,
  );

  step(
    "get new CAs and certificates with a saved plan although the state protects every child",
    async () => {
      await protectEveryChild();
      project.edit({ '", 1]': '", 2]' });
      expect(await project.pulumi("preview", "--save-plan", "plan.json")).toContain("stays until the next update");
      await project.pulumi("up", "--yes", "--skip-preview", "--plan", "plan.json");
      expect(await names()).toEqual(expect.arrayContaining(["PrivateKey etcd-ca-1", "IssuerSecret shared-1"]));
      await expectNoDestroy();
    },
    STEP_MS,
  );

  step(
    "lose the previous CAs and a client in the next update",
    async () => {
      project.edit({ ', { name: "billing" }': "" });
      expect(await up()).not.toContain("release 0.4.0");
      expect((await names()).filter((name) => /-1$|billing/.test(name))).toEqual([]);
      await project.pulumi("preview", "--expect-no-changes");
    },
    STEP_MS,
  );

  step(
    "say how to remove a client that the state protects",
    async () => {
      await protectEveryChild();
      const pods = await kube().identities(namespace);
      project.edit({ '[{ name: "orders" }]': "[]" });
      const { code, stdout } = await project.try("up", "--yes");
      expect([code === 0, stdout]).toEqual([false, expect.stringContaining("undo your other changes")]);
      project.edit({ "clients: []": 'clients: [{ name: "orders" }]' });
      await up();
      expect(await kube().identities(namespace)).toEqual(pods);
      project.edit({ '[{ name: "orders" }]': "[]" });
      await up();
    },
    STEP_MS,
  );

  step(
    "can be destroyed after an update without the option",
    async () => {
      project.edit({ "protect: true, ": "" });
      await up();
      await project.pulumi("destroy", "--yes", "--skip-preview");
      // A destroy does not wait for the pods, and Kubernetes keeps the workload until they have stopped.
      const workloads = () => kube().list("apps/v1", "StatefulSet", namespace);
      expect((await workloads()).filter(({ metadata }) => !metadata.deletionTimestamp)).toEqual([]);
      await eventually("the StatefulSet to be gone", 60_000, async () => (await workloads()).length === 0);
    },
    STEP_MS,
  );
});
