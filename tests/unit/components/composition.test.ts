import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components";
import { deferredValues } from "../../../components/arguments/inputs";
import { secretProblems } from "../../../components/arguments/secrets";
import { fromWire, toWire } from "../../../components/state/wire";
import type { EtcdSpec } from "../../../config";

interface Registered {
  type: string;
  name: string;
  inputs: Record<string, unknown>;
}

const registered: Registered[] = [];

beforeAll(() =>
  pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs, id }) => {
        registered.push({ type, name, inputs });
        const answers = toWire({ trustRevision: "rev1", completedAt: "t", settled: "PEM", ownerId: "the-id" });
        const metadata = name.endsWith("kube-system") ? { metadata: { uid: "uid-of-b" } } : {};
        const made = type.startsWith("tls:")
          ? { privateKeyPem: "key", certPem: "cert", certRequestPem: "request" }
          : {};
        return { id: id ?? `${name}-id`, state: { ...inputs, ...answers, ...metadata, ...made } };
      },
      call: () => ({}),
    },
    "shop",
    "pets",
    false,
    "acme",
  ),
);

beforeEach(() => {
  registered.length = 0;
});

async function declare(name: string, args: Record<string, unknown>, opts?: pulumi.ComponentResourceOptions) {
  const cluster = new EtcdCluster(name, args, opts);
  await new Promise((resolve) => pulumi.all([cluster.endpoints, cluster.lastOperation]).apply(resolve));
  return cluster;
}

const ours = () => registered.filter(({ type }) => type.startsWith("pulumi-nodejs:dynamic/etcd:"));
const of = (type: RegExp) => registered.find((each) => type.test(each.type))!;

describe("Outputs as arguments", () => {
  test("appear with their values in every resource", async () => {
    const args = { namespace: pulumi.output("made"), tls: { issuerRef: { name: pulumi.output("ca") } } };
    const cluster = await declare("outputs", { name: "outputs", ...args });
    expect(of(/Rollout$/).inputs.__spec).toMatchObject({
      namespace: "made",
      createNamespace: false,
      tls: { issuerRef: { name: "ca" } },
    });
    for (const type of [/Service$/, /StatefulSet$/, /:Certificate$/])
      expect((of(type).inputs.metadata as { namespace: string }).namespace).toBe("made");
    expect(JSON.stringify(of(/:Certificate$/).inputs.spec)).toContain('"name":"ca"');
    expect(registered.filter(({ type }) => type === "kubernetes:core/v1:Namespace")).toEqual([]);
    await new Promise((resolve) => cluster.namespace.apply(resolve));
  });

  test("give the same resources as plain values", async () => {
    const tls = { issuerRef: { name: "ca" }, certificates: [{ alias: "server", dnsNames: ["x.example.org"] }] };
    await declare("same", { name: "same", namespace: "here", createNamespace: false, tls });
    const objects = () =>
      registered
        .filter(({ type }) => type.startsWith("kubernetes:"))
        .map(({ type, inputs }) => JSON.stringify([type, inputs]).replaceAll("there", "here"))
        // The hash depends on the namespace.
        .map((text) => text.replace(/(template-hash\W+)[0-9a-f]{16}/, "$1"))
        .sort();
    const plain = objects();
    registered.length = 0;
    const certificates = [{ alias: "server", dnsNames: [pulumi.output("x.example.org")] }];
    await declare("same", { name: "same", namespace: pulumi.output("there"), tls: { ...tls, certificates } });
    expect(objects()).toEqual(plain);
  });

  test.each(["replicas", "name", "protect"])("are refused if they decide which resources exist: %s", (key) => {
    expect(() => new EtcdCluster(`wrong-${key}`, { [key]: pulumi.output("x") })).toThrow(pulumi.RunError);
    expect(() => new EtcdCluster(`wrong-${key}`, { [key]: pulumi.output("x") })).toThrow(
      new RegExp(`^wrong-${key}: etcd:${key} = an Output: must be known when the program runs`),
    );
  });

  test("are refused for sections of TLS, too", () => {
    const tls = { certificates: [{ alias: pulumi.output("server") }], issuerRef: { name: "ca" } };
    expect(() => new EtcdCluster("wrong-alias", { tls } as never)).toThrow(
      /etcd:tls.certificates\[0\].alias = an Output/,
    );
    expect(() => new EtcdCluster("wrong-ca", { tls: { ca: pulumi.output({}) } } as never)).toThrow(
      /etcd:tls.ca = an Output/,
    );
  });

  test("change nothing about the keys of an own CA: a rotation makes them anew", async () => {
    const triggers: unknown[] = [];
    const note: pulumi.ResourceTransformation = ({ type, opts }) => {
      if (type.endsWith(":PrivateKey")) triggers.push((opts as pulumi.CustomResourceOptions).replacementTrigger);
      return undefined;
    };
    const tls = { ca: {}, rotate: "second" };
    await declare("rotated", { namespace: pulumi.output("rotated"), tls }, { transformations: [note] });
    expect((await Promise.all(triggers)).filter((trigger) => /^second /.test(String(trigger)))).toHaveLength(3);
  });

  test("go with every source of certificates", async () => {
    const secrets = { server: pulumi.output("s"), peer: "p", client: "c" };
    await declare("sources", { namespace: pulumi.output("sources"), tls: { secrets } });
    expect((of(/Rollout$/).inputs.__spec as EtcdSpec).tls?.secrets).toEqual({ server: "s", peer: "p", client: "c" });
  });

  test("that are secrets are refused by name, since the values end in plaintext", async () => {
    const extraEnv = [{ name: "TOKEN", value: pulumi.secret("s3cret") }];
    const problems = await secretProblems(deferredValues({ image: pulumi.output("etcd:v3.7.3"), extraEnv }));
    expect(problems).toEqual([
      expect.stringMatching(/^etcd:extraEnv\[0\]\.value = \[secret\]: must not be a secret, .*unsecret/),
    ]);
    expect(problems.join()).not.toContain("s3cret");
  });

  test("leave the check of the plain ones where it was: at the line of the program", () => {
    const args = { namespace: pulumi.output("x"), replicas: 0 };
    expect(() => new EtcdCluster("wrong-plain", args)).toThrow(/etcd:replicas = 0/);
  });
});

test("names that are put out make others wait for what they name", async () => {
  const cluster = await declare("waiting", { namespace: "waiting", tls: { issuerRef: { name: "ca" } } });
  const awaited = async (output: pulumi.Output<unknown>) => {
    const resources = await (output as unknown as { allResources(): Promise<Set<pulumi.Resource>> }).allResources();
    const urns = await Promise.all([...resources].map(({ urn }) => new Promise<string>((done) => urn.apply(done))));
    return urns.map((urn) => urn.split("$").at(-1)).sort();
  };
  expect(await awaited(cluster.namespace)).toEqual(["kubernetes:core/v1:Namespace::waiting"]);
  expect(await awaited(cluster.serviceName)).toContain("kubernetes:core/v1:Service::waiting");
  expect(await awaited(cluster.workloadName)).toEqual(["kubernetes:apps/v1:StatefulSet::waiting"]);
  expect(await awaited(cluster.trustBundleName)).toEqual(["pulumi-nodejs:dynamic/etcd:Membership::waiting"]);
});

describe("names", () => {
  test("are at the beginning of errors, except that of the stack program's only cluster", () => {
    const wrong = { replicas: 0 };
    expect(() => new EtcdCluster("orders", wrong)).toThrow(/^orders: etcd:replicas = 0/);
    expect(() => new EtcdCluster("orders", { replicas: 0, storage: { size: 0 } } as never)).toThrow(
      /^orders: 2 problems in the config:/,
    );
    expect(() => new EtcdCluster("orders", { replicas: pulumi.output(3) } as never)).toThrow(/^orders: etcd:replicas/);
    expect(() => new EtcdCluster("etcd", wrong)).toThrow(/^etcd:replicas = 0/);
  });

  test("of children begin with the component's name, so that two clusters never share one", async () => {
    await declare("left", { namespace: "left", tls: { issuerRef: { name: "ca" } } });
    await declare("right", { namespace: "right", tls: { issuerRef: { name: "ca" } } });
    const names = registered.map(({ type, name }) => `${type} ${name}`);
    expect(new Set(names).size).toBe(names.length);
    for (const { name, type } of registered.filter(({ type }) => !type.startsWith("etcd:")))
      expect(`${type} ${name}`).toMatch(/ (left|right)(-|$)/);
  });

  test("of one namespace can be created by one cluster alone", async () => {
    await declare("first", { name: "first", namespace: "shared" });
    expect(() => new EtcdCluster("second", { name: "second", namespace: "shared" })).toThrow(
      /^etcd:createNamespace = true: another cluster of this program creates the namespace shared/,
    );
    await declare("third", { name: "third", namespace: "shared", createNamespace: false });
  });

  test("of releases before are aliases", async () => {
    const found: string[] = [];
    const note: pulumi.ResourceTransformation = ({ name, opts }) => {
      const aliases = (opts.aliases ?? []) as { name?: string }[];
      // @pulumi/kubernetes adds aliases for other API versions, which have no name.
      for (const alias of aliases) if (alias.name !== undefined) found.push(`${name} was ${alias.name}`);
      return undefined;
    };
    await declare(
      "shop",
      { name: "orders", namespace: "shop", tls: { issuerRef: { name: "ca" } } },
      { transformations: [note] },
    );
    expect(found.sort()).toEqual(
      [
        "shop was orders",
        "shop was orders",
        "shop was orders",
        "shop-pods was orders-pods",
        "shop-server was orders-server-cert",
        "shop-peer was orders-peer-cert",
        "shop-client was orders-client-cert",
      ].sort(),
    );
  });
});

describe("an explicit provider", () => {
  const provider = (name: string, args: k8s.ProviderArgs) => new k8s.Provider(name, args);

  test("is passed to every dynamic resource, as a secret", async () => {
    const b = provider("b", { kubeconfig: "the kubeconfig", context: "b" });
    await declare("explicit", { namespace: "explicit", tls: { issuerRef: { name: "ca" } } }, { provider: b });
    expect(ours().length).toBeGreaterThan(5);
    for (const { inputs } of ours()) {
      const { connection } = fromWire(inputs) as { connection: Record<string, unknown> };
      // The SDK's mark for a secret.
      expect(connection["4dabf18193072939515e22adb298388d"]).toBe("1b47061264138c4ac30d75fd1eb44270");
      expect(connection.value).toEqual({ kubeSystem: "uid-of-b", kubeconfig: "the kubeconfig", context: "b" });
    }
  });

  test("may be the parent's; without one the resources get no connection", async () => {
    const parent = new pulumi.ComponentResource(
      "test:index:Parent",
      "parent",
      {},
      { providers: { kubernetes: provider("c", { context: "c" }) } },
    );
    await declare("inherited", { namespace: "inherited" }, { parent });
    expect(ours().every(({ inputs }) => "__connection" in inputs)).toBe(true);
    registered.length = 0;
    await declare("ambient", { namespace: "ambient" });
    expect(ours().some(({ inputs }) => "__connection" in inputs)).toBe(false);
  });
});

test("the namespace stays when the stack is destroyed, because it contains the volumes, and so do the snapshots", async () => {
  const kept: string[] = [];
  const note: pulumi.ResourceTransformation = ({ type, opts }) => {
    if ((opts as pulumi.CustomResourceOptions).retainOnDelete) kept.push(type);
    return undefined;
  };
  const backup = { schedule: "0 3 * * *" };
  await declare("kept", { namespace: "kept", backup }, { transformations: [note] });
  expect(kept).toEqual(["kubernetes:core/v1:Namespace", "kubernetes:core/v1:PersistentVolumeClaim"]);
});
