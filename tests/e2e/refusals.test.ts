import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { CLUSTER, describeOnCluster, eventually, isRelease, Scenario } from "./harness";
import { makeBrokenIssuer, makeIssuer, makeSelfSignedIssuer } from "./harness/certificates/issuers";
import type { Kind } from "./harness/cluster/kube";

/** A wrong config, and what its refusal must say: path, value, rule and fix. */
interface Refusal {
  what: string;
  set: Record<string, string>;
  says: string[];
}

/** Errors in the config alone. One preview reports them together. */
const WRONG_CONFIG: Refusal[] = [
  { what: "an unknown key", set: { "etcd:replica": "3" }, says: ["etcd:replica", "replicas"] },
  {
    what: "a name that is too long",
    set: { "etcd:name": "e".repeat(53) },
    says: [`etcd:name = "${"e".repeat(53)}"`, "52 characters", "Choose a shorter name"],
  },
  {
    what: "a variable of etcd itself",
    set: { "etcd:extraEnv[0].name": "ETCD_NAME", "etcd:extraEnv[0].value": "x" },
    says: ['etcd:extraEnv[0].name = "ETCD_NAME"', "must not begin with ETCD_", "etcd:extraArgs"],
  },
  {
    what: "a flag that pulumi-etcd sets",
    set: { "etcd:extraArgs.data-dir": "/somewhere" },
    says: ["etcd:extraArgs.data-dir", "is set by pulumi-etcd"],
  },
];

const issuer = (index: number, alias: string, name: string, kind = "Issuer") => ({
  [`etcd:tls.certificates[${index}].alias`]: alias,
  [`etcd:tls.certificates[${index}].issuerRef.kind`]: kind,
  [`etcd:tls.certificates[${index}].issuerRef.name`]: name,
});

/** Issuers that cannot sign. One preview reports them together. */
const WRONG_ISSUERS: Refusal[] = [
  {
    what: "an issuer that does not exist",
    set: { "etcd:tls.issuerRef.kind": "Issuer", "etcd:tls.issuerRef.name": "absent" },
    says: ['etcd:tls.issuerRef.name = "absent"', "does not exist", "Create it first"],
  },
  {
    what: "the other kind of issuer",
    set: { ...issuer(0, "server", "etcd-ca", "ClusterIssuer"), "etcd:tls.client.allowedNames": "any" },
    says: ['issuerRef.kind = "ClusterIssuer"', "there is an Issuer of that name", "issuerRef.kind to Issuer"],
  },
  {
    what: "an issuer of another namespace",
    set: issuer(1, "peer", "elsewhere"),
    says: ['issuerRef.name = "elsewhere"', "is in namespace", "use a ClusterIssuer"],
  },
  {
    what: "an issuer that is not Ready",
    set: issuer(2, "client", "broken"),
    says: ['issuerRef.name = "broken"', "is not Ready", "fix it first"],
  },
];

describeOnCluster("preview refuses wrong input, and changes nothing", () => {
  let scenario: Scenario;
  let elsewhere: string;
  let config: string;

  beforeAll(async () => {
    scenario = await Scenario.open({ name: "refuse", replicas: 3, issuerKind: "Issuer" });
    const { kube, namespace } = scenario;
    elsewhere = `${namespace}-2`;
    await kube.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: elsewhere } });
    await makeIssuer(kube, elsewhere, "elsewhere");
    await makeBrokenIssuer(kube, namespace, "broken");
    await makeSelfSignedIssuer(kube, namespace, "self-signed");
    config = scenario.stack.saveConfig();
  }, 240_000);

  afterAll(async () => {
    await scenario?.close();
    if (elsewhere) await scenario.kube.delete("v1", "Namespace", elsewhere);
  }, 600_000);

  afterEach(() => scenario?.stack.restoreConfig(config));

  /** The objects in the namespace, with their versions. */
  async function objects(): Promise<string[]> {
    const kinds: Kind[] = [
      ["v1", "Service"],
      ["v1", "Secret"],
      ["v1", "ConfigMap"],
      ["v1", "Pod"],
      ["apps/v1", "StatefulSet"],
      ["policy/v1", "PodDisruptionBudget"],
      ["cert-manager.io/v1", "Certificate"],
    ];
    const found = await scenario.kube.listKinds(kinds, scenario.namespace);
    return found.map(({ kind, metadata }) => `${kind} ${metadata.name} ${metadata.resourceVersion}`).sort();
  }

  async function expectRefused(set: Record<string, string>, says: string[], env?: NodeJS.ProcessEnv): Promise<void> {
    const before = await objects();
    if (Object.keys(set).length > 0) await scenario.stack.set(set);
    const printed = await scenario.stack.previewRefused(env);
    for (const part of says) expect(printed).toContain(part);
    expect(await objects()).toEqual(before);
    expect(await scenario.stack.resourceCount()).toBe(0);
  }

  test.each([
    ["a wrong config", WRONG_CONFIG],
    ["issuers that cannot sign", WRONG_ISSUERS],
  ])(
    "%s",
    async (_, refusals) => {
      const set = Object.assign({}, ...refusals.map((refusal) => refusal.set));
      await expectRefused(
        set,
        refusals.flatMap(({ says }) => says),
      );
    },
    120_000,
  );

  if (!isRelease) return;

  test("a self-signed issuer, and a workload whose kind is not installed", async () => {
    const set = { "etcd:tls.issuerRef.kind": "Issuer", "etcd:tls.issuerRef.name": "self-signed" };
    const says = ['etcd:tls.issuerRef.name = "self-signed"', "is self-signed", "a CA issuer"];
    if (await scenario.kube.serves("apps.k8s.appscode.com/v1", "PetSet")) return expectRefused(set, says);
    await expectRefused({ ...set, "etcd:workload.kind": "PetSet" }, [
      ...says,
      'etcd:workload = "PetSet"',
      "its CustomResourceDefinition is not installed",
      "use the workload StatefulSet",
    ]);
  }, 120_000);

  test("a Kubernetes cluster that does not answer", async () => {
    const server = "https://127.0.0.1:1";
    const kubeconfig = join(scenario.folder, "nowhere.kubeconfig");
    const cluster = { name: "nowhere", cluster: { server, "insecure-skip-tls-verify": true } };
    writeFileSync(
      kubeconfig,
      JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [cluster],
        // Without a token, Pulumi's Kubernetes plugin would prompt for a user name.
        users: [{ name: "nobody", user: { token: "none" } }],
        contexts: [{ name: "nowhere", context: { cluster: "nowhere", user: "nobody" } }],
        "current-context": "nowhere",
      }),
    );
    await expectRefused({}, [server, "Check that the cluster runs"], { KUBECONFIG: kubeconfig });
  }, 240_000);

  test("a workload with that name that the stack does not own", async () => {
    const { kube, namespace } = scenario;
    const labels = { app: "foreign" };
    await kube.apply({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: CLUSTER, namespace },
      spec: {
        replicas: 0,
        serviceName: "foreign",
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: "main", image: "localhost/none" }] } },
      },
    });
    try {
      // Otherwise the controller would change the status, and so the version, during the preview.
      await eventually("the status of the foreign StatefulSet", 60_000, async () => {
        const live = await kube.get("apps/v1", "StatefulSet", CLUSTER, namespace);
        return (live?.status as { observedGeneration?: number } | undefined)?.observedGeneration === 1;
      });
      await expectRefused({}, [`etcd:name = "${CLUSTER}"`, "already exists and belongs to somebody else", "Choose"]);
    } finally {
      await kube.delete("apps/v1", "StatefulSet", CLUSTER, namespace);
    }
  }, 120_000);
});
