import { setTimeout as sleep } from "node:timers/promises";
import { describeOnCluster, steps } from "./harness";
import { expectNoPause, namespaceOf, withoutApplicationImage } from "./harness/applications/example";
import { makeIssuer } from "./harness/certificates/issuers";
import { environment } from "./harness/cluster/environment";
import { Kube } from "./harness/cluster/kube";
import { RETRIES } from "./harness/load/writers";
import { Project } from "./harness/program/project";
import { small } from "./harness/program/small";

const INSTALL_MS = 600_000;
const UPDATE_MS = 600_000;

/** The examples are in folders of this project. */
const project = () => Project.create({ main: "index.ts", program: "", packageManager: "npm", linked: true });
const kube = () => new Kube(environment().kubeconfig);

describeOnCluster("the programs in examples/", () => {
  const demo = `etcd-e2e-examples-${Date.now().toString(36)}`;
  const made = [demo];
  let shop: Project;

  beforeAll(async () => {
    shop = await project();
    await kube().apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: demo } });
    await makeIssuer(kube(), demo, "etcd-ca-issuer");
  }, INSTALL_MS);
  afterAll(async () => {
    for (const name of made) await kube().delete("v1", "Namespace", name);
    shop?.remove();
  }, UPDATE_MS);

  test.each([["plain"], ["cert-manager"], ["petset"], ["own-ca"], ["kubedb", "namespace", demo]])(
    "%s can be previewed as it is",
    async (name, ...config) => {
      const example = shop.example(name);
      await example.pulumi("stack", "init", "dev");
      if (config.length > 0) await example.pulumi("config", "set", ...config);
      expect(await example.pulumi("preview")).toMatch(/\+ \d+ to create/);
    },
    UPDATE_MS,
  );

  test(
    "several-clusters creates both with one issuer, moves them to its next CA, and destroys them",
    async () => {
      const example = shop.example("several-clusters");
      example.edit({ "replicas: 3,": small() });
      await example.pulumi("stack", "init", "small");
      await example.pulumi("up", "--yes");
      const { endpoints } = JSON.parse(await example.pulumi("stack", "output", "--json"));
      const namespace = endpoints.orders[0].split(".")[1];
      made.push(namespace);
      example.edit({ '"shop", { namespace }': '"shop", { namespace, generation: 2 }' });
      await example.pulumi("up", "--yes");
      await example.pulumi("preview", "--expect-no-changes");
      const secrets = async () => (await kube().list("v1", "Secret", namespace)).map(({ metadata }) => metadata);
      const issuers = (await secrets()).map(({ annotations }) => annotations["cert-manager.io/issuer-name"]);
      expect(issuers.sort()).toEqual([...Array(6).fill("shop-ca-2"), "shop-root"]);
      await example.pulumi("destroy", "--yes", "--skip-preview");
      expect(await secrets()).toEqual([]);
    },
    UPDATE_MS,
  );
});

describeOnCluster(
  "examples/application, while the TLS of its cluster changes",
  describeApplication,
  withoutApplicationImage,
);

function describeApplication() {
  const step = steps();
  let shop: Project;
  let example: Project;
  let namespace: string;

  afterAll(async () => {
    if (namespace) await kube().delete("v1", "Namespace", namespace);
    shop?.remove();
  }, UPDATE_MS);

  async function change(key: string, value: string): Promise<void> {
    await example.pulumi("config", "set", key, value);
    await example.pulumi("up", "--yes");
  }

  step(
    "it is deployed with a cluster without TLS",
    async () => {
      shop = await project();
      example = shop.example("application");
      example.edit({ "replicas: 3,": small(3) });
      await example.pulumi("stack", "init", "dev");
      await example.pulumi("config", "set", "image", environment().applicationImage!);
      await change("tls", "off");
      namespace = await namespaceOf(example);
    },
    INSTALL_MS + UPDATE_MS,
  );

  step(
    "it goes on writing while TLS is added",
    async () => {
      await change("tls", "adding");
      await change("tls", "on");
      await expectNoPause(namespace, "https");
    },
    UPDATE_MS,
  );

  step(
    "it goes on writing while the CA is replaced, without a restart",
    async () => {
      const before = await applicationPods();
      await change("caGeneration", "2");
      // Longer than a pause may be, so that one which begins with the last restart shows.
      await sleep(RETRIES.overallMs);
      await expectNoPause(namespace, "https");
      expect(await applicationPods()).toEqual(before);
    },
    UPDATE_MS,
  );

  /** Pods of the Deployment, with their restarts. */
  async function applicationPods(): Promise<string[]> {
    const pods = await kube().list("v1", "Pod", namespace);
    return pods
      .filter(({ metadata }) => metadata.labels?.app === "orders" && !metadata.deletionTimestamp)
      .map(({ metadata, status }) => {
        const { containerStatuses = [] } = status as { containerStatuses?: { restartCount: number }[] };
        return `${metadata.uid} ${containerStatuses.map(({ restartCount }) => restartCount)}`;
      });
  }
}
