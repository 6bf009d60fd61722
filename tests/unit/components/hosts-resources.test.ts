import * as pulumi from "@pulumi/pulumi";
import { EtcdHosts, type EtcdHostsArgs, hostSans } from "../../../components";
import { readHosts } from "../../../components/arguments/read-hosts";
import { isDeciding } from "../../../config";
import { Authority } from "../../simulation/world/pki";
import { CA_A, CA_B } from "../manifests/pem";

interface Registered {
  type: string;
  name: string;
  inputs: Record<string, unknown>;
}

const registered: Registered[] = [];
const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };

/** In a preview, the outputs of a `cloud:` resource are not known. */
function mock(preview: boolean): Promise<void> {
  const newResource = ({ type, name, inputs }: pulumi.runtime.MockResourceArgs) => {
    // The provider's code is the same for every resource.
    const { __provider: _, ...others } = inputs;
    registered.push({ type, name, inputs: others });
    const made = { privateKeyPem: `key of ${name}`, certPem: CA_A, certRequestPem: "request" };
    const answers = { completedAt: "2030-01-01T00:00:00Z", endpoints: ["https://a:2379"], __ownerId: "the-id" };
    if (type.startsWith("cloud:")) return { id: `${name}-id`, state: preview ? {} : { address: inputs.wanted } };
    return { id: `${name}-id`, state: { ...inputs, ...(type.startsWith("tls:") && made), ...answers } };
  };
  return pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", preview, "acme");
}

beforeAll(() => mock(false));

beforeEach(() => {
  registered.length = 0;
});

const hosts = [
  { name: "a", address: "10.240.0.10", ssh: { port: 2222, hostKey: `SHA256:${"A".repeat(43)}` } },
  { name: "b", address: "b.example.org" },
  { name: "c", address: "10.240.0.12", listenAddress: "0.0.0.0" },
];
const server = Authority.root("ca").issue("server");
/** Stands for `server` in the snapshot, because that is new in every run. */
const RECORDED = { certificate: CA_B, key: "-----BEGIN PRIVATE KEY-----\nMC4CAQ==\n-----END PRIVATE KEY-----\n" };

const PLAIN: Record<string, EtcdHostsArgs> = {
  "without TLS": { hosts, ssh: { user: "debian" }, dataDir: "/data/etcd", extraArgs: { "snapshot-count": 5000 } },
  "with its own CA": {
    hosts,
    tls: { ca: { generation: 2 }, rotate: "1", certificates: [{ alias: "server", dnsNames: ["etcd.example.org"] }] },
  },
  "with the program's certificates": {
    hosts,
    tls: { client: { auth: "none", allowedNames: "any" } },
    ca: CA_A,
    certificates: { server },
  },
};

async function declare(args: EtcdHostsArgs): Promise<Registered[]> {
  const declared = new EtcdHosts("etcd", args);
  await new Promise((resolve) => pulumi.all([declared.endpoints, declared.installScripts]).apply(resolve));
  // These two have tests of their own.
  return registered
    .filter(({ type }) => !/:(Stash|Prerequisites)$/.test(type))
    .toSorted((a, b) => (a.type + a.name < b.type + b.name ? -1 : 1));
}

/** A difference from the snapshot is a difference from the states of earlier releases. */
test.each(Object.entries(PLAIN))("a cluster %s has the same resources as before", async (_, args) => {
  const recorded = (_key: string, value: unknown): unknown =>
    value === server.key ? RECORDED.key : value === server.certificate ? RECORDED.certificate : value;
  expect(JSON.parse(JSON.stringify(await declare(args), recorded))).toMatchSnapshot();
});

test.each([
  [false, []],
  [undefined, ["pulumi-nodejs:dynamic/etcd:HostRollout"]],
])("protect: %s protects %j", async (protect, expected) => {
  const types = [];
  const note = ({ type, opts }) => void (opts.protect && types.push(type));
  new EtcdHosts("etcd", { hosts, protect }, { transformations: [note] });
  await waitForRPCs();
  expect(types).toEqual(expected);
});

/** The same arguments with an Output in place of every value that may be one. */
function late<T>(value: T, path = ""): T {
  if (Array.isArray(value)) return value.map((item, index) => late(item, `${path}[${index}]`)) as T;
  if (typeof value === "object" && value !== null) {
    const fields = Object.entries(value).map(([key, inner]) => [key, late(inner, path ? `${path}.${key}` : key)]);
    return Object.fromEntries(fields);
  }
  return isDeciding(path) ? value : (pulumi.output(value) as T);
}

test.each(Object.entries(PLAIN))("a cluster %s has the same resources if its values are Outputs", async (_, args) => {
  const plain = await declare(args);
  registered.length = 0;
  const { ca, certificates, ...keys } = args;
  const all = await declare({ ...late(keys), ...(ca !== undefined && { ca }), ...(certificates && { certificates }) });
  const { __awaits: awaits, ...inputs } = all.find(({ type }) => type.endsWith("HostRollout"))!.inputs;
  expect(awaits).toBe(true);
  expect(all.map((each) => (each.type.endsWith("HostRollout") ? { ...each, inputs } : each))).toEqual(plain);
});

class Machine extends pulumi.CustomResource {
  declare readonly address: pulumi.Output<string>;
  constructor(name: string, wanted: string) {
    super("cloud:index:Machine", name, { wanted, address: undefined });
  }
}

const machines = () => ["10.0.0.1", "10.0.0.2", "10.0.0.3"].map((ip, i) => new Machine(`m-${i}`, ip));
const onMachines = () => machines().map(({ address }, i) => ({ name: `etcd-${i}`, address }));

test("the addresses of new machines are in the certificates, the scripts and the user data", async () => {
  const etcd = new EtcdHosts("new", { hosts: onMachines(), tls: { ca: {} } });
  const scripts = await new Promise<Record<string, string>>((resolve) => etcd.installScripts.apply(resolve));
  const { inputs } = registered.find(({ type, name }) => type.endsWith("CertRequest") && name === "new-server")!;
  expect(inputs.ipAddresses).toEqual(["10.0.0.1", "10.0.0.2", "10.0.0.3", "127.0.0.1", "::1"]);
  expect(inputs.dnsNames).toEqual(["etcd-0", "etcd-1", "etcd-2", "localhost"]);
  expect(Object.keys(scripts)).toEqual(["etcd-0", "etcd-1", "etcd-2"]);
  expect(scripts["etcd-1"]).toContain("https://10.0.0.2:2380");
  const userData = await new Promise<Record<string, string>>((resolve) => etcd.cloudInits.apply(resolve));
  expect(userData["etcd-2"]).toMatch(/^#cloud-config\n/);
});

test("the names for provided certificates are Outputs if an address is one", async () => {
  const { dnsNames, ipAddresses } = hostSans([{ name: "a", address: pulumi.output("10.0.0.1") }]);
  const known = await new Promise((resolve) => pulumi.all([dnsNames, ipAddresses]).apply(resolve));
  const plain = hostSans([{ name: "a", address: "10.0.0.1" }]);
  expect(known).toEqual([plain.dnsNames, plain.ipAddresses]);
  expect(plain.ipAddresses).toEqual(["10.0.0.1", "127.0.0.1", "::1"]);
});

describe("Outputs that decide which resources exist are refused by name", () => {
  const text = pulumi.output("x");
  const host = { name: "a", address: "10.240.0.10" };
  test.each([
    ["name", { hosts, name: text }],
    ["hosts", { hosts: pulumi.output([host]) }],
    ["hosts[0]", { hosts: [pulumi.output(host)] }],
    ["hosts[0].name", { hosts: [{ ...host, name: text }] }],
    ["tls", { hosts, tls: pulumi.output({}) }],
    ["tls.ca", { hosts, tls: { ca: pulumi.output({}) } }],
    ["tls.rotate", { hosts, tls: { ca: {}, rotate: text } }],
    ["tls.certificates[0].alias", { hosts, tls: { ca: {}, certificates: [{ alias: text }] } }],
    ["certificates", { hosts, tls: {}, ca: CA_A, certificates: pulumi.output({ server }) }],
  ])("%s", (path, args) => {
    const declareWrong = () => new EtcdHosts("wrong", args as never);
    expect(declareWrong).toThrow(pulumi.RunError);
    const rule = "must be known when the program runs, because it decides which resources exist. Use a plain value";
    expect(declareWrong).toThrow(new Error(`wrong: etcd:${path} = an Output: ${rule}`));
  });
});

/** The value of an Output that may fail. The SDK's other promises of the Output then fail, too. */
function promised(output: pulumi.Output<unknown>): Promise<unknown> {
  type Promises = { promise(): Promise<unknown>; allResources(): Promise<unknown> } & Record<string, Promise<unknown>>;
  const promises = output as unknown as Promises;
  for (const each of [promises.isKnown, promises.isSecret, promises.allResources()]) each?.catch(() => {});
  return promises.promise();
}

describe("an invalid value", () => {
  const read = (address: pulumi.Input<string>) => {
    const { resolved } = readHosts("etcd", { hosts: [{ name: "a", address }] }, undefined, undefined, () => {});
    return promised(resolved as pulumi.Output<unknown>);
  };
  const refused = 'etcd:hosts[0].address = "no address": must be an IP address or a DNS name';

  test("has the same message if it becomes known late", async () => {
    expect(() => read("no address")).toThrow(refused);
    await expect(read(pulumi.output("no address"))).rejects.toThrow(refused);
    await expect(read(pulumi.output("no address"))).rejects.toThrow(pulumi.RunError);
    // The SDK writes to the message of an error that an Output has.
    const error = (await read(pulumi.output("no address")).catch((caught) => caught)) as Error;
    error.message = `error serializing property "__spec": ${error.message}`;
    expect(error.message).toMatch(/^etcd:hosts/);
  });

  test("that is a secret is refused, since it ends in plaintext", async () => {
    await expect(read(pulumi.secret("10.0.0.1"))).rejects.toThrow(
      /^etcd:hosts\[0\].address = \[secret\]: must not be a secret, .* on the hosts, .*unsecret/,
    );
  });

  test("is refused at the line of the program if it is plain, whatever else is an Output", () => {
    const late = [{ name: "a", address: pulumi.output("10.0.0.1") }];
    const declareWith = (args: object) => () => new EtcdHosts("wrong", { hosts: late, ...args });
    expect(declareWith({ dataDir: "data" })).toThrow(/etcd:dataDir = "data"/);
    expect(declareWith({ dataDri: "/data" })).toThrow(/etcd:dataDri/);
    expect(declareWith({ tls: { rotate: "1" } })).toThrow(/etcd:tls.rotate/);
    expect(declareWith({ settings: { heartbeatInterval: "300ms" } })).toThrow(/etcd:settings.heartbeatInterval/);
  });

  test("is not refused if it may fit another one that is not known yet", async () => {
    const settings = { electionTimeout: pulumi.output("3s") };
    const args = { hosts: [{ name: "a", address: "10.0.0.1" }], settings, extraArgs: { "heartbeat-interval": 300 } };
    const { resolved } = readHosts("etcd", args, undefined, undefined, () => {});
    expect(await promised(resolved as pulumi.Output<unknown>)).toMatchObject({
      spec: { settings: { electionTimeout: "3s" } },
    });
  });
});

test("a preview with addresses that are not known yet declares everything, and does not fail", async () => {
  await mock(true);
  new EtcdHosts("later", { hosts: onMachines(), tls: { ca: {} } });
  await waitForRPCs();
  const types = registered.map(({ type }) => type.split(":").at(-1));
  expect(types.filter((type) => type === "LocallySignedCert")).toHaveLength(3);
  const { inputs } = registered.find(({ type }) => type.endsWith("HostRollout"))!;
  expect(inputs).toMatchObject({ __awaits: true, __dryRun: true });
  expect(JSON.stringify(inputs.__spec ?? null)).not.toContain("not-known-yet");
  await mock(false);
});
