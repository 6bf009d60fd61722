import { setTimeout as sleep } from "node:timers/promises";
import { describeOnCluster, steps } from "./harness";
import { expectNoPause, namespaceOf, withoutApplicationImage } from "./harness/applications/example";
import { renew } from "./harness/certificates/issuers";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { RETRIES } from "./harness/load/writers";
import { Project } from "./harness/program/project";
import { small } from "./harness/program/small";

const STEP_MS = 900_000;

const COMPANY = `
pulumi.runtime.registerStackTransformation(({ type, props, opts }) => {
  if (!type.startsWith("kubernetes:") || !props.metadata) return undefined;
  return { props: { ...props, metadata: { ...props.metadata, labels: { ...props.metadata.labels, team: "shop" } } }, opts };
});
`;
const ROOT = `const root = new k8s.core.v1.Secret("root", { metadata: { namespace: databases }, stringData: { username: "root", password: "example" } });`;
const USERS = `auth: { secretName: root.metadata.name, enabled: true, users: [{ name: "orders", permissions: [{ prefix: "orders/" }] }] },`;

describeOnCluster(
  "examples/other-namespace, with users, a transformation and saved plans",
  describeExample,
  withoutApplicationImage,
);

function describeExample() {
  const step = steps();
  const kube = () => new Kube(environment().kubeconfig);
  let shop: Project;
  let example: Project;
  let databases: string;
  let applications: string;

  /** As a scheduled job does. Returns the preview. */
  async function update(): Promise<string> {
    const preview = await example.pulumi("preview", "--save-plan", "plan.json");
    await example.pulumi("up", "--yes", "--skip-preview", "--plan", "plan.json");
    return preview;
  }

  /** Returns the name of the copy. */
  async function expectPresentCopy(): Promise<string> {
    const { data: issued } = await kube().get("v1", "Secret", "etcd-client-orders-cert", databases);
    const { data: bundle } = await kube().get("v1", "ConfigMap", "etcd-trust-bundle", databases);
    const copies = await kube().list("v1", "Secret", applications);
    expect(copies.map(({ data }) => data)).toEqual([{ ...issued, "ca.crt": btoa(bundle["ca.crt"]) }]);
    return copies[0].metadata.name;
  }

  afterAll(async () => {
    for (const name of [databases, applications].filter(Boolean)) await kube().delete("v1", "Namespace", name);
    shop?.remove();
  }, STEP_MS);

  step(
    "is created from its first preview",
    async () => {
      shop = await Project.create({ main: "index.ts", program: "", packageManager: "npm", linked: true });
      example = shop.example("other-namespace");
      example.edit({
        "const config": `${COMPANY}const config`,
        "const etcd": `${ROOT}\nconst etcd`,
        "replicas: 3,": small(3) + USERS,
      });
      await example.pulumi("stack", "init", "dev");
      await example.pulumi("config", "set", "image", environment().applicationImage);
      await update();
      databases = await namespaceOf(example);
      applications = (await example.pulumi("stack", "output", "namespace")).trim();
      await expectPresentCopy();
    },
    STEP_MS,
  );

  step(
    "lists no object of Kubernetes for an edit that changes none, and shows the key nowhere",
    async () => {
      example.edit({ 'stepTimeout: "2m"': 'stepTimeout: "121s"' });
      const texts = [
        await example.pulumi("preview", "--json", "--show-sames"),
        await example.pulumi("stack", "export"),
      ];
      for (const text of texts) expect([text.includes("__key"), text.includes("PRIVATE KEY")]).toEqual([true, false]);
      expect(await update()).not.toMatch(/kubernetes:\S+ \S+ (update|replace)/);
    },
    STEP_MS,
  );

  step(
    "gets a certificate that cert-manager has renewed with the next update",
    async () => {
      const before = await expectPresentCopy();
      await renew(kube(), databases, "etcd-client-orders-cert");
      await update();
      expect(await expectPresentCopy()).not.toBe(before);
    },
    STEP_MS,
  );

  step(
    "goes on writing while the CA changes with a pause",
    async () => {
      await example.pulumi("config", "set-all", "--plaintext", "caGeneration=2", "--plaintext", "pause=true");
      await update();
      await expectPresentCopy();
      await example.pulumi("config", "rm", "pause");
      await update();
      await expectPresentCopy();
      await sleep(RETRIES.overallMs);
      await expectNoPause(databases, "https");
      await example.pulumi("preview", "--expect-no-changes");
      expect((await kube().get("apps/v1", "StatefulSet", "etcd", databases)).metadata.labels.team).toBe("shop");
    },
    STEP_MS,
  );

  step(
    "is destroyed",
    async () => {
      await example.pulumi("destroy", "--yes", "--skip-preview");
      expect(await kube().list("v1", "Secret", databases)).toEqual([]);
    },
    STEP_MS,
  );
}
