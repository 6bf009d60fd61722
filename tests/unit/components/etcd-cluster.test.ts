import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, type EtcdClusterArgs } from "../../../components";
import { assertTrusted } from "../../../components/cluster/certificates";
import { assertRolledOut } from "../../../components/cluster/workload";
import { fromWire, toWire } from "../../../components/state/wire";
import { type EtcdSpec, parseSpec } from "../../../config";
import { renderCertificates } from "../../../manifests";

interface Registered {
  type: string;
  name: string;
  inputs: Record<string, unknown>;
}

const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };

const registered: Registered[] = [];

beforeAll(() =>
  pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs, id }) => {
        registered.push({ type, name, inputs });
        // The providers' outputs that other resources use.
        const answers = toWire({
          trustRevision: "rev1",
          completedAt: "2030-01-01T00:00:00Z",
          settled: "PEM",
          ownerId: "the-id",
          trustHoldsUntil: "2030-01-01T00:00:00.000Z",
        });
        const made = { privateKeyPem: `key of ${name}`, certPem: `certificate of ${name}`, certRequestPem: "request" };
        return { id: id ?? `${name}-id`, state: { ...inputs, ...answers, ...(type.startsWith("tls:") && made) } };
      },
      call: () => ({}),
    },
    "etcd",
    "test",
    false,
    "acme",
  ),
);

beforeEach(() => {
  registered.length = 0;
});

const TLS = { issuerRef: { kind: "ClusterIssuer", name: "internal-ca" } };

/** Declares a cluster and waits until everything is registered. */
async function declare(name: string, args: Record<string, unknown>): Promise<Registered[]> {
  new EtcdCluster(name, { name, namespace: name, ...args });
  await waitForRPCs();
  return registered;
}

const position = (all: Registered[], type: RegExp) => all.findIndex((each) => type.test(each.type));

test("declares trust bundle, certificates, rollout, workload and membership in this order", async () => {
  const all = await declare("ordered", { tls: TLS });
  const order = [/TrustBundle$/, /CertificateSecret$/, /Certificate$/, /Rollout$/, /StatefulSet$/, /Membership$/];
  const positions = order.map((type) => position(all, type));
  expect(positions).not.toContain(-1);
  expect(positions).toEqual([...positions].sort((a, b) => a - b));
});

test("a cluster without TLS has no resources for TLS", async () => {
  const all = await declare("plain", {});
  expect(all.filter(({ type }) => /Trust|Certificate/.test(type))).toEqual([]);
  expect(position(all, /Rollout$/)).toBeGreaterThan(0);
});

describe("objects around the members", () => {
  const objects = (all: Registered[]) =>
    all
      .filter(({ type }) => type.startsWith("kubernetes:"))
      .map(({ type, name }) => `${type.split(":").at(-1)} ${name}`)
      .sort();

  test("without settings: the Services, the PodDisruptionBudget and the namespace", async () => {
    const standard = ["Namespace bare", "PodDisruptionBudget bare", "Service bare", "Service bare-pods"];
    expect(objects(await declare("bare", {}))).toEqual([...standard, "StatefulSet bare"]);
  });

  test("a Service for each member; its settings may be Outputs", async () => {
    const service = { perMember: true, type: pulumi.output("NodePort"), allowInsecure: true };
    const all = await declare("each", { createNamespace: false, replicas: 1, service });
    expect(objects(all)).toContain("Service each-0");
    const { inputs } = all.find(({ name }) => name === "each-0")!;
    expect(inputs).toMatchObject({ metadata: { name: "each-0" }, spec: { type: "NodePort" } });
  });
});

test("a NetworkPolicy and a PodMonitor exist if the config asks for them, also with Outputs in it", async () => {
  const cidr = pulumi.output("203.0.113.0/24");
  const all = await declare("watched", {
    networkPolicy: { clients: [{ ipBlock: { cidr } }] },
    monitoring: { podMonitor: {} },
  });
  const policy = all[position(all, /:NetworkPolicy$/)]?.inputs;
  expect(JSON.stringify(policy)).toContain('{"from":[{"ipBlock":{"cidr":"203.0.113.0/24"}}],"ports":[{"port":2379');
  expect(position(all, /:PodMonitor$/)).toBeGreaterThan(0);
});

test("snapshots have a volume that exists before the members change, and a CronJob that follows them", async () => {
  const schedule = pulumi.output("0 3 * * *");
  const all = await declare("saved", { tls: TLS, backup: { schedule } });
  const order = [/:PersistentVolumeClaim$/, /TrustBundle$/, /Membership$/, /:CronJob$/];
  const positions = order.map((type) => position(all, type));
  expect(positions).not.toContain(-1);
  expect(positions).toEqual([...positions].sort((a, b) => a - b));
  expect(all[positions.at(-1)!]?.inputs.spec).toMatchObject({ schedule: "0 3 * * *" });
  registered.length = 0;
  const given = await declare("claimed", { backup: { schedule, volume: { claim: "snapshots" } } });
  expect(position(given, /:PersistentVolumeClaim$/)).toBe(-1);
});

test("Prometheus gets its objects after the members, and an alert knows until when the trust holds", async () => {
  const monitoring = { tls: pulumi.output(true), podMonitor: {}, rules: {} };
  const tls = { ...TLS, certificates: [{ alias: "metrics-exporter" }] };
  const all = await declare("alerting", { tls, monitoring });
  const [membership, monitor, rule] = [/Membership$/, /:PodMonitor$/, /:PrometheusRule$/].map((type) =>
    position(all, type),
  ) as [number, number, number];
  expect(membership).toBeGreaterThan(0);
  expect(Math.min(monitor, rule)).toBeGreaterThan(membership);
  expect(JSON.stringify(all[monitor]?.inputs)).toContain('"port":"metrics-tls"');
  const text = JSON.stringify(all[rule]?.inputs);
  expect(text).toContain(`vector(${Date.parse("2030-01-01") / 1000}) - time()`);
  expect(text).not.toContain("end-of-the-trust");
});

test("the workload gets the trust bundle's revision from Rollout, in every field", async () => {
  const all = await declare("revised", { tls: TLS });
  const { inputs } = all[position(all, /StatefulSet$/)]!;
  const text = JSON.stringify(inputs);
  expect(text).toContain('"pulumi-etcd/trust-revision":"rev1"');
  expect(text).toContain('"key":"members-rev1.crt"');
  expect(text).not.toContain("revision-of-the-trust-bundle");
});

test("Rollout has these inputs only: no kubeconfig and no secret", async () => {
  const all = await declare("owned", { tls: TLS });
  const { inputs } = all[position(all, /Rollout$/)]!;
  expect(inputs.__owner).toBe("acme/etcd/test the-id");
  expect(Object.keys(fromWire(inputs)).sort()).toEqual(["dryRun", "owner", "resourceUrn", "settled", "spec"]);
});

describe("a CA of the cluster's own", () => {
  const own = { tls: { ca: { generation: 2 }, certificates: [{ alias: "client", sameAs: "server" }] } };
  const named = (all: Registered[], type: RegExp) => all.filter((each) => type.test(each.type)).map(({ name }) => name);

  test("is declared before the trust bundle, and its certificates between trust bundle and rollout", async () => {
    const all = await declare("own", own);
    const order = [/SelfSignedCert$/, /TrustBundle$/, /LeafSecret$/, /Rollout$/, /StatefulSet$/];
    const positions = order.map((type) => position(all, type));
    expect(positions).not.toContain(-1);
    expect(positions).toEqual([...positions].sort((a, b) => a - b));
    expect(all[position(all, /TrustBundle$/)]?.inputs.__ca).toBe("certificate of own-ca-2");
  });

  test("has its generation in its name, and one certificate for aliases that share it", async () => {
    const all = await declare("generations", own);
    expect(named(all, /SelfSignedCert$/)).toEqual(["generations-ca-2"]);
    expect(named(all, /LeafSecret$/).sort()).toEqual(["generations-peer", "generations-server"]);
    expect(named(all, /Certificate$|CertificateSecret$/)).toEqual([]);
  });

  test("passes keys only to the certificates' Secrets, as Pulumi secrets", async () => {
    const all = await declare("keys", own);
    const holding = all.filter(({ inputs }) => JSON.stringify(inputs).includes("key of keys-server"));
    expect(new Set(holding.map(({ type }) => type.split(":").at(-1)))).toEqual(new Set(["CertRequest", "LeafSecret"]));
    const secret = all.find(({ type, name }) => type.endsWith("LeafSecret") && name === "keys-server");
    // The SDK's mark for a secret.
    expect(JSON.stringify(secret?.inputs.__key)).toContain("4dabf18193072939515e22adb298388d");
  });

  test("passes only the certificates' fingerprints to Rollout", async () => {
    const all = await declare("told", own);
    const { __leaves: leaves } = all[position(all, /Rollout$/)]!.inputs as { __leaves: Record<string, string> };
    expect(Object.keys(leaves).sort()).toEqual(["peer", "server"]);
    for (const each of Object.values(leaves)) expect(each).toMatch(/^[0-9a-f]{16}$/);
  });
});

test("the user's Secrets are copied between trust bundle and rollout", async () => {
  const all = await declare("given", { tls: { secrets: { server: "s", peer: "p", client: "c" } } });
  const positions = [/TrustBundle$/, /CopiedSecret$/, /Rollout$/].map((type) => position(all, type));
  expect(positions).not.toContain(-1);
  expect(positions).toEqual([...positions].sort((a, b) => a - b));
  expect(all.filter(({ type }) => type.startsWith("tls:"))).toEqual([]);
});

test("the program fails if Rollout did not run for the workload's spec", () => {
  const { spec } = parseSpec({ name: "walked" });
  expect(() => assertRolledOut(structuredClone(spec), spec)).not.toThrow();
  const shuffled = Object.fromEntries(Object.entries(spec).reverse()) as unknown as EtcdSpec;
  expect(() => assertRolledOut(shuffled, spec)).not.toThrow();
  const wrong = { ...spec, storage: { size: "1Ti" } };
  expect(() => assertRolledOut(wrong, spec)).toThrow(pulumi.RunError);
  expect(() => assertRolledOut(wrong, spec)).toThrow(
    /StatefulSet etcd\/walked: .* have not been updated to this config/,
  );
});

/** Types of the resources that are declared with Pulumi's option `protect`. */
async function protectedTypes(
  name: string,
  args: Record<string, unknown>,
  opts: pulumi.ComponentResourceOptions = {},
): Promise<string[]> {
  const found: string[] = [];
  const note: pulumi.ResourceTransformation = ({ type, opts }) => {
    if (opts.protect) found.push(type);
    return undefined;
  };
  const cluster = new EtcdCluster(name, { name, namespace: name, ...args }, { ...opts, transformations: [note] });
  await new Promise((resolve) => pulumi.all([cluster.endpoints, cluster.lastOperation]).apply(resolve));
  return found;
}

test("the program fails if TrustBundle did not run for the certificates' spec", () => {
  const spec = (tls: object) => parseSpec({ tls: { ...TLS, ...tls } }).spec;
  const fails = (tls: object) => () => assertTrusted(spec({}), spec(tls), "etcd-peer-cert");
  expect(fails({})).not.toThrow();
  const others = { rotate: "1", issuerRef: { name: "other" }, certificates: [{ alias: "peer", dnsNames: ["x.org"] }] };
  for (const [key, value] of Object.entries(others))
    expect(fails({ [key]: value })).toThrow(/Certificate .*etcd-peer-cert: .*without --target or --exclude/);
});

test("a Certificate is declared exactly as rendered", async () => {
  const all = await declare("rendered", { tls: TLS });
  const declared = all.filter(({ type }) => /:Certificate$/.test(type)).map(({ inputs }) => inputs.spec);
  const wanted = renderCertificates(parseSpec({ name: "rendered", namespace: "rendered", tls: TLS }).spec);
  expect(declared).toHaveLength(wanted.length);
  expect(declared).toEqual(expect.arrayContaining(wanted.map(({ spec }) => spec)));
});

test("the workload, the headless Service and the namespace are protected unless the config says otherwise", async () => {
  const ours = [
    "etcd:index:Protection",
    "kubernetes:core/v1:Namespace",
    "kubernetes:core/v1:Service",
    "kubernetes:apps/v1:StatefulSet",
  ];
  expect(await protectedTypes("kept", {})).toEqual(ours);
  expect(await protectedTypes("let-go", { protect: "false" })).toEqual([]);
  const petSet = { createNamespace: false, workload: "PetSet" };
  expect(await protectedTypes("pet", petSet)).toEqual([
    "etcd:index:Protection",
    "kubernetes:core/v1:Service",
    "kubernetes:apps.k8s.appscode.com/v1:PetSet",
  ]);
});

test("the component's own option protect counts if the arguments say nothing of it", async () => {
  expect(await protectedTypes("free", {}, { protect: false })).toEqual([]);
  expect(await protectedTypes("free-but", { protect: true }, { protect: false })).toHaveLength(4);
});

test("two clusters of one name are refused, naming both places", async () => {
  await declare("twin", {});
  expect(() => new EtcdCluster("second", { name: "twin", namespace: "twin" })).toThrow(
    /etcd:name = "twin": this program declares two clusters with this name in namespace twin/,
  );
});

test("an invalid config fails without a stack trace, before any resource is declared", () => {
  const declareWrong = () => new EtcdCluster("wrong", { replicas: 0, nmae: "x" } as EtcdClusterArgs);
  expect(declareWrong).toThrow(pulumi.RunError);
  expect(declareWrong).toThrow(/etcd:replicas/);
  expect(registered.filter(({ type }) => type.startsWith("kubernetes:"))).toEqual([]);
});

test("the provider code in the state is only a small loader", async () => {
  const all = await declare("small", { tls: TLS });
  const code = all.flatMap(({ inputs }) => (typeof inputs.__provider === "string" ? [inputs.__provider] : []));
  expect(code.length).toBeGreaterThanOrEqual(6);
  for (const text of code) {
    expect(text.length).toBeLessThan(4000);
    expect(text).toContain("pulumi-etcd/providers");
  }
});

test("Migration comes between the certificates and the first member, and is protected until removeOld", async () => {
  const migrate = { statefulSet: pulumi.output("old") };
  const all = await declare("moving", { tls: TLS, migrate });
  expect(position(all, /Migration$/)).toBeGreaterThan(position(all, /Certificate$/));
  expect(position(all, /Migration$/)).toBeLessThan(position(all, /Rollout$/));
  const type = "pulumi-nodejs:dynamic/etcd:Migration";
  expect(await protectedTypes("joining", { migrate })).toContain(type);
  expect(await protectedTypes("moved", { migrate: { ...migrate, removeOld: true } })).not.toContain(type);
});

test("a protected resource depends on every other, so that a destroy without a preview deletes none", async () => {
  const all = new Map<pulumi.Resource, pulumi.ResourceTransformationArgs>();
  const note: pulumi.ResourceTransformation = (args) => void all.set(args.resource, args);
  const args: object = { tls: TLS, backup: { schedule: "@daily" }, monitoring: { podMonitor: {}, rules: {} } };
  new EtcdCluster("held", { name: "held", ...args }, { transformations: [note] });
  await waitForRPCs();
  const held = new Set([...all.values()].filter(({ opts }) => opts.protect));
  for (const { opts } of held)
    for (const each of (opts.dependsOn ?? []) as pulumi.Resource[]) held.add(all.get(await each)!);
  expect([...all.values()].filter((each) => !held.has(each)).map(({ type }) => type)).toEqual([
    "etcd:index:EtcdCluster",
    "etcd:index:EtcdCertificates",
    "etcd:index:EtcdWorkload",
  ]);
});
