import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as resources from "@pulumi/pulumi/resource";
import * as tls from "@pulumi/tls";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../components";
import { OPTION_RULES } from "../../../components/options/option-rules";
import { withTransformWarnings } from "../../../components/options/transforms";
import { fromWire, toWire } from "../../../components/state/wire";
import { CA_A } from "../manifests/pem";

type Options = pulumi.ComponentResourceOptions;
type Request = { getType(): string; getName(): string; getProtect(): boolean };
type Monitor = { registerResource(request: Request, done: unknown): unknown };

const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };
const warn = jest.spyOn(require("@pulumi/pulumi/log"), "warn").mockResolvedValue(undefined);
const warnings = (): string => warn.mock.calls.map(([text]) => String(text).replace(/\s+/g, " ")).join("\n");

let made: pulumi.runtime.MockResourceArgs[];
let guarded: string[];
let state: Record<string, object>;
let runs = 0;

beforeEach(async () => {
  [made, guarded, state] = [[], [], {}];
  runs++;
  warn.mockClear();
  const answers = toWire({ trustRevision: "1", completedAt: "t", settled: "PEM", ownerId: "id" });
  const pems = { privateKeyPem: "key", certPem: CA_A, certRequestPem: "request" };
  await pulumi.runtime.setMocks(
    {
      newResource: (args) => {
        made.push(args);
        return { id: args.id || "id", state: { ...args.inputs, ...answers, ...pems } };
      },
      call: () => ({ outputs: state }),
    },
    "shop",
    "test",
  );
  const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, done) => {
    if (request.getProtect() && request.getName() !== "parent") guarded.push(request.getType().split(":").at(-1)!);
    return register(request, done);
  };
});

const cluster = (opts: Options, args: object = {}): pulumi.Resource =>
  new EtcdCluster("etcd", { namespace: `run-${runs}`, tls: { ca: {} }, ...args }, opts);
const hosts = (opts: Options, args: object = {}): pulumi.Resource =>
  new EtcdHosts("etcd", { hosts: [{ name: "a", address: "a.test" }], tls: { ca: { generation: 2 } }, ...args }, opts);
const issuer = (opts: Options): pulumi.Resource => new EtcdIssuer("etcd", { namespace: "here" }, opts);
const under = (opts: Options): Options => ({ parent: new pulumi.ComponentResource("a:b:C", "parent", {}, opts) });
const protectAll: pulumi.ResourceTransformation = ({ props, opts }) => ({ props, opts: { ...opts, protect: true } });

async function protectedIn(_declared: pulumi.Resource): Promise<string[]> {
  await waitForRPCs();
  return guarded.sort();
}

const OF_CLUSTER = ["Namespace", "Protection", "Service", "StatefulSet"];

describe.each([
  ["EtcdCluster", cluster, OF_CLUSTER],
  ["EtcdHosts", hosts, ["HostRollout"]],
  ["EtcdIssuer", issuer, ["Protection"]],
])("%s", (_, declare, expected) => {
  test.each<[string, () => Options]>([
    ["given", () => ({ protect: true })],
    ["inherited", () => under({ protect: true })],
    ["set by a transformation", () => ({ transformations: [protectAll] })],
    ["set by a parent's transformation", () => under({ transformations: [protectAll] })],
  ])("protects only its data if protect is %s", async (_, opts) => {
    expect(await protectedIn(declare(opts()))).toEqual(expected);
    expect(warnings()).not.toContain("option");
  });

  test.each([
    ["whose first update has not ended", {}, false],
    ["that had no option in its last update", { some: "output", protectedByOption: false }, false],
    ["of an earlier release", { some: "output" }, true],
  ])("warns of release 0.4.0 only where it may apply: a stack %s", async (_, outputs, warns) => {
    const types = ["EtcdCluster", "EtcdHosts", "EtcdIssuer"];
    state = Object.fromEntries(
      types.map((type) => [`urn:pulumi:test::shop::etcd:index:${type}::etcd`, { type, outputs }]),
    );
    await protectedIn(declare({ protect: true }));
    expect(warnings().includes("0.4.0")).toBe(warns);
  });

  test("records that it has no option, for the update that adds one", async () => {
    const register = jest.spyOn(pulumi.ComponentResource.prototype as never, "registerOutputs");
    await protectedIn(declare({}));
    expect(register).toHaveBeenCalledWith(expect.objectContaining({ protectedByOption: false }));
    register.mockRestore();
  });

  test("overrides a parent's protect with its own", async () => {
    expect(await protectedIn(declare({ ...under({ protect: true }), protect: false }))).toEqual([]);
  });

  test("warns of options that do something else here, but not of empty ones", async () => {
    declare({
      retainOnDelete: true,
      ignoreChanges: ["tls"],
      replacementTrigger: "s3cret",
      hideDiffs: [],
      customTimeouts: {},
    });
    await waitForRPCs();
    expect(warnings().match(/^option [^:]*/gm)).toEqual([
      "option retainOnDelete = true",
      'option ignoreChanges = ["tls"]',
      "option replacementTrigger",
    ]);
  });

  test("refuses id, and an Output as a provider", () => {
    expect(() => declare({ id: "x" })).toThrow(/^option id = "x": must not be set/);
    expect(() => declare({ provider: pulumi.output({}) as never })).toThrow(/^option provider: must be a provider/);
  });
});

describe("protect", () => {
  test("wins against the argument, and says so", async () => {
    expect(await protectedIn(cluster({ protect: true }, { protect: "false" }))).toEqual(OF_CLUSTER);
    expect(warnings()).toContain("etcd:protect = false: has no effect");
  });

  test("of a parent does not lift the default", async () => {
    expect(await protectedIn(cluster(under({ protect: false })))).toEqual(OF_CLUSTER);
  });

  test("reaches the program's own children of a component", async () => {
    const own = new k8s.core.v1.ConfigMap("etcd-own", {}, { parent: issuer({ protect: true }) });
    expect(await protectedIn(own)).toEqual(["ConfigMap", "Protection"]);
  });

  test("stays on a child that a transformation singles out", async () => {
    const one: pulumi.ResourceTransformation = (args) =>
      args.type.endsWith(":Certificate") ? protectAll(args) : undefined;
    expect(await protectedIn(issuer({ protect: true, transformations: [one] }))).toEqual(["Certificate", "Protection"]);
  });

  test("from a transform gets a warning", async () => {
    const named = { type: "etcd:index:EtcdIssuer", name: "etcd" };
    const { transforms } = withTransformWarnings(issuer({}), named, { transforms: [() => undefined] });
    await transforms!.at(-1)!({ ...named, custom: false, props: {}, opts: { protect: true } });
    await waitForRPCs();
    expect(warnings()).toContain("comes from a transform");
  });

  test.each([
    ["an earlier release keeps", {}, 2],
    ["this release drops", { protectedByOption: true }, 0],
  ])("in the state of %s the former CA of hosts", async (_, outputs, kept) => {
    const stem = "urn:pulumi:test::shop::etcd:index:EtcdHosts";
    const certificate = { validityPeriodHours: 100, earlyRenewalHours: 10, subject: { commonName: "ca" } };
    const [key, signed] = ["tls:index/privateKey:PrivateKey", "tls:index/selfSignedCert:SelfSignedCert"];
    state = {
      [`${stem}::etcd`]: { type: "etcd:index:EtcdHosts", outputs },
      [`${stem}$${key}::etcd-ca-1`]: { type: key, outputs: { algorithm: "ED25519" } },
      [`${stem}$${signed}::etcd-ca-1`]: { type: signed, outputs: certificate },
    };
    expect(await protectedIn(hosts({ protect: true }))).toEqual(["HostRollout"]);
    expect(made.filter(({ name }) => name === "etcd-ca-1")).toHaveLength(kept);
  });
});

describe("providers", () => {
  async function connection(opts: Options): Promise<unknown> {
    issuer(opts);
    await waitForRPCs();
    const { inputs } = made.find(({ type }) => type.endsWith("IssuerSecret"))!;
    return (fromWire(inputs).connection as { value: unknown } | undefined)?.value;
  }

  const OBJECT = { users: [], kind: "Config" };

  test.each<[string, () => unknown]>([
    ["an object", () => OBJECT],
    ["a Promise", () => Promise.resolve(OBJECT)],
    ["an object with a secret", () => ({ ...OBJECT, kind: pulumi.secret("Config") })],
  ])("take %s as the kubeconfig", async (_, kubeconfig) => {
    const provider = new k8s.Provider("k", { kubeconfig: kubeconfig() as string });
    expect(await connection({ provider })).toMatchObject({ kubeconfig: '{"kind":"Config","users":[]}' });
  });

  const { DependencyProviderResource: Reference } = resources as unknown as Record<
    string,
    new (
      ref: string,
    ) => k8s.Provider
  >;

  test.each<[string, (provider: k8s.Provider, urn: string) => Options]>([
    ["in a list", (provider) => ({ providers: [new tls.Provider("t"), provider] })],
    ["under another key", (provider) => ({ providers: { k8s: provider } })],
    ["under another key of a parent", (provider) => under({ providers: { k8s: provider } })],
    ["out of a multi-language component", (_, urn) => ({ provider: new k8s.Provider("k", undefined, { urn }) })],
    ["inside a multi-language component", (_, urn) => ({ provider: new Reference!(`${urn}::id`) })],
  ])("are found %s", async (_, opts) => {
    const provider = new k8s.Provider("k", { kubeconfig: "path", context: "b" });
    const urn = await new Promise<string>((resolve) => provider.urn.apply(resolve));
    expect(await connection(opts(provider, urn))).toMatchObject({ kubeconfig: "path", context: "b" });
  });

  test("of tls make the keys and nothing else", async () => {
    cluster({ provider: new tls.Provider("t") });
    await waitForRPCs();
    expect(made.filter(({ custom, provider }) => custom && provider)).toEqual(
      made.filter(({ type }) => type.startsWith("tls:")),
    );
  });

  test("that render YAML are refused in the stack config, too", async () => {
    pulumi.runtime.setAllConfig({ "kubernetes:renderYamlToDirectory": "out" });
    expect(() => issuer({})).toThrow('kubernetes:renderYamlToDirectory = "out": must not be set');
    pulumi.runtime.setAllConfig({});
    await waitForRPCs();
  });
});

test("the reference has every option with its result", () => {
  const page = readFileSync(join(__dirname, "../../../docs/reference/resource-options.md"), "utf8");
  const listed = [...page.matchAll(/^\| (`.*?`) \| (works|warning|error) \|/gm)].flatMap(([, names, verdict]) =>
    names!.match(/\w+/g)!.map((name) => `${name} ${verdict}`),
  );
  expect(listed.sort()).toEqual(
    Object.entries(OPTION_RULES)
      .map(([name, { verdict }]) => `${name} ${verdict}`)
      .sort(),
  );
});
