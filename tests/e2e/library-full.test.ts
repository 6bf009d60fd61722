import { describeOnCluster, steps } from "./harness";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { Project } from "./harness/program/project";
import { readmeProgram } from "./harness/program/readme";
import { small } from "./harness/program/small";

const INSTALL_MS = 600_000;
const UPDATE_MS = 300_000;

describeOnCluster("README's program, in a project with the package installed by pnpm", () => {
  const step = steps();
  let project: Project;
  let namespace: string | undefined;

  afterAll(async () => {
    if (namespace) await new Kube(environment().kubeconfig).delete("v1", "Namespace", namespace);
    project?.remove();
  }, UPDATE_MS);

  step(
    "can be installed, and compiles",
    async () => {
      const program = readmeProgram();
      project = await Project.create({ main: "index.ts", program, packageManager: "pnpm" });
      expect(await project.typeErrors()).toBe("");
      await project.pulumi("stack", "init", "pets");
    },
    INSTALL_MS,
  );

  step(
    "creates the cluster, and has nothing left to do",
    async () => {
      await project.pulumi("up", "--yes", "--skip-preview");
      await project.pulumi("preview", "--expect-no-changes");
      const { endpoints } = JSON.parse(await project.pulumi("stack", "output", "--json")) as { endpoints: string[] };
      namespace = /\.(orders-\w+)\.svc/.exec(endpoints[0]!)![1]!;
    },
    INSTALL_MS,
  );
});

/** Owner IDs in a state, by the last letter of each cluster's namespace. */
function ownersIn(state: string): Record<string, string> {
  const { deployment } = JSON.parse(state) as {
    deployment: { resources: { type: string; inputs: { __place: { namespace: string }; __ownerId: string } }[] };
  };
  const identities = deployment.resources.filter(({ type }) => type.endsWith(":Identity"));
  return Object.fromEntries(identities.map(({ inputs }) => [inputs.__place.namespace.at(-1)!, inputs.__ownerId]));
}

/** A program with an explicit provider: no environment variable leads to the cluster. */
const EXPLICIT = (namespace: string) => `
import * as k8s from "@pulumi/kubernetes";
import { EtcdCluster } from "pulumi-etcd";

const provider = new k8s.Provider("explicit", { kubeconfig: process.env.GIVEN_KUBECONFIG });
const args = { name: "etcd", createNamespace: false, ${small()} };
const adopt = JSON.parse(process.env.ADOPT ?? "{}");
for (const [name, suffix] of [["one", "a"], ["two", "b"]])
  new EtcdCluster(name, { ...args, namespace: "${namespace}-" + suffix, adopt: adopt[suffix] }, { provider });
`;

describeOnCluster("two clusters with the same name, created by an ES module through an explicit provider", () => {
  const step = steps();
  const namespace = `etcd-e2e-library-${Date.now().toString(36)}`;
  let project: Project;
  let env: NodeJS.ProcessEnv;

  const kube = () => new Kube(environment().kubeconfig);
  const namespaces = [`${namespace}-a`, `${namespace}-b`];
  const podsOfBoth = () => Promise.all(namespaces.map((name) => kube().identities(name)));

  beforeAll(async () => {
    for (const name of namespaces) await kube().apply({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  });
  afterAll(async () => {
    for (const name of namespaces) await kube().delete("v1", "Namespace", name);
    project?.remove();
  }, UPDATE_MS);

  step(
    "are created with the provider's kubeconfig alone",
    async () => {
      const given = kube().kubeconfigText();
      env = { KUBECONFIG: "", HOME: "/nonexistent-home", GIVEN_KUBECONFIG: given };
      const program = EXPLICIT(namespace);
      project = await Project.create({ main: "index.js", module: true, program, packageManager: "npm", env });
      await project.pulumi("stack", "init", "pets");
      await project.pulumi("up", "--yes");
      await project.pulumi("preview", "--expect-no-changes");
    },
    INSTALL_MS,
  );

  step(
    "keep the kubeconfig encrypted in the state, except in the provider itself, which received it as plain text",
    async () => {
      const { deployment } = JSON.parse(await project.pulumi("stack", "export"));
      const ours = deployment.resources.filter(({ type }: { type: string }) =>
        type.startsWith("pulumi-nodejs:dynamic/etcd"),
      );
      expect(ours.length).toBeGreaterThanOrEqual(6);
      const [, secret] = /client-key-data"?:\s*"?([^"\s]+)/.exec(env.GIVEN_KUBECONFIG!) ?? [];
      expect(secret).toBeDefined();
      expect(JSON.stringify(ours)).not.toContain(secret);
      for (const { inputs } of ours) expect(inputs.__connection.ciphertext).toBeDefined();
    },
    UPDATE_MS,
  );

  let other: Project;
  let owners: Record<string, string>;

  step(
    "are refused to another person's stack of the same name, with instructions to take them over",
    async () => {
      other = project.elsewhere();
      await other.pulumi("stack", "init", "pets");
      const { code, stdout } = await other.try("preview");
      expect(code).not.toBe(0);
      expect(stdout).toContain("a stack of the same name with another state");
      // The preview stops at the first refusal, so it names one of the two IDs.
      owners = ownersIn(await project.pulumi("stack", "export"));
      expect(Object.keys(owners).sort()).toEqual(["a", "b"]);
      const [, named] = /set etcd:adopt to "([0-9a-f-]{36})"/.exec(stdout) ?? [];
      expect(Object.values(owners)).toContain(named);
    },
    UPDATE_MS,
  );

  step(
    "can be taken over, which preview shows and which restarts nothing; then the first stack is refused",
    async () => {
      const adopting = other.with({ ADOPT: JSON.stringify(owners) });
      const printed = await adopting.pulumi("preview");
      expect(printed).toMatch(/adopt StatefulSet \S+-a\/etcd from organization\/shop\/pets/);
      const before = await podsOfBoth();
      await adopting.pulumi("up", "--yes", "--skip-preview");
      expect(await podsOfBoth()).toEqual(before);
      // After the adoption, the `adopt` key is not needed.
      await other.pulumi("preview");
      const { code, stdout } = await project.try("preview");
      expect(code).not.toBe(0);
      expect(stdout).toContain("belongs to organization/shop/pets");
    },
    UPDATE_MS,
  );

  step(
    "outlast a destroy of the first stack, whose error says how to forget them",
    async () => {
      const before = await podsOfBoth();
      const { code, stdout } = await project.try("destroy", "--yes", "--skip-preview", "--continue-on-error");
      expect(code).not.toBe(0);
      const advised = [...stdout.matchAll(/`pulumi (state delete [^']+) '([^']+)'`/g)];
      const commands = new Map(advised.map(([, command, urn]) => [urn, command.split(" ")]));
      expect(commands.size).toBe(2);
      for (const [urn, command] of commands) await project.pulumi(...command, urn);
      await project.pulumi("destroy", "--yes", "--skip-preview");
      expect(await podsOfBoth()).toEqual(before);
      await other.pulumi("preview", "--refresh");
    },
    UPDATE_MS,
  );

  step("are destroyed", () => other.pulumi("destroy", "--yes", "--skip-preview").then(() => undefined), UPDATE_MS);
});
