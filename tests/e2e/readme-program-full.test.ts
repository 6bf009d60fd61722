import { describeOnCluster, eventually, steps } from "./harness";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { Project } from "./harness/program/project";
import { readmeProgram } from "./harness/program/readme";
import { plannedRecord } from "./harness/program/step-log";

const INSTALL_MS = 600_000;
const UPDATE_MS = 300_000;

// tests/integration/install/readme.test.ts installs from a git URL.
describeOnCluster("README's program, in a project with the package installed by npm", () => {
  const step = steps();
  let project: Project;
  let namespace: string;

  const kube = () => new Kube(environment().kubeconfig);

  afterAll(async () => {
    if (namespace) await kube().delete("v1", "Namespace", namespace);
    project?.remove();
  }, UPDATE_MS);

  step(
    "can be installed, and compiles",
    async () => {
      const program = readmeProgram();
      project = await Project.create({ main: "index.ts", program, packageManager: "npm" });
      expect(await project.typeErrors()).toBe("");
      await project.pulumi("stack", "init", "pets");
    },
    INSTALL_MS,
  );

  step(
    "can be previewed before its namespace exists",
    async () => {
      const printed = await project.pulumi("preview");
      for (const part of ["Issuer", "Certificates", "Workload"]) expect(printed).toContain(`etcd:index:Etcd${part}`);
    },
    UPDATE_MS,
  );

  step(
    "creates namespace, issuer and cluster in one update",
    async () => {
      await project.pulumi("up", "--yes");
      const outputs = JSON.parse(await project.pulumi("stack", "output", "--json"));
      expect(outputs).toMatchObject({
        clientSecretNames: { checkout: "etcd-client-checkout-cert" },
        trustBundleName: "etcd-trust-bundle",
      });
      namespace = /\.(orders-\w+)\.svc/.exec(outputs.endpoints[0])![1]!;
    },
    UPDATE_MS,
  );

  step(
    "rotates its CA",
    async () => {
      const bundle = () => kube().get("v1", "ConfigMap", "etcd-trust-bundle", namespace);
      const before = (await bundle()).data["ca.crt"];
      project.edit({ "issuer: {}": "issuer: { generation: 2 }" });
      await expect(project.pulumi("up", "--yes")).rejects.toThrow("ETCD_CLIENT_LOCKOUT");
      project.edit({ '{ name: "checkout" }': '{ name: "checkout", reloads: true }' });
      await project.pulumi("up", "--yes");
      expect((await bundle()).data["ca.crt"]).not.toContain(before);
    },
    UPDATE_MS,
  );

  step(
    "still owns the cluster after the stack was renamed, and restarts nothing",
    async () => {
      const before = await kube().identities(namespace);
      await project.pulumi("stack", "rename", "kittens");
      const preview = await project.preview();
      expect(plannedRecord(preview)).toEqual([]);
      expect(preview.stdout).not.toMatch(/replace|delete/);
      await project.pulumi("up", "--yes");
      await project.pulumi("preview", "--expect-no-changes");
      expect(await kube().identities(namespace)).toEqual(before);
    },
    UPDATE_MS,
  );

  step(
    "destroys the cluster, and keeps its volume",
    async () => {
      await project.pulumi("destroy", "--yes");
      // It goes with its last pod, and no deletion of the namespace waits for that.
      await eventually(
        "the workload to be gone",
        60_000,
        async () => (await kube().list("apps/v1", "StatefulSet", namespace)).length === 0,
      );
      expect(await kube().list("v1", "PersistentVolumeClaim", namespace)).toHaveLength(1);
    },
    UPDATE_MS,
  );
});
