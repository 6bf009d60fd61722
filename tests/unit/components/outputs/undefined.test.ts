import * as pulumi from "@pulumi/pulumi";
import { Testing } from "cdk8s";
import * as fc from "fast-check";
import { EtcdCluster, EtcdHosts, EtcdIssuer, hostSans } from "../../../../components";
import { ClusterArgs } from "../../../../components/arguments/cluster-args";
import { refuse } from "../../../../components/arguments/secrets";
import { isDeciding, isDecidingForIssuer, parseHosts, parseIssuer, parseSpec } from "../../../../config";
import { schemaOf, schemas } from "../../../../config/input";
import { keyPath } from "../../../../config/problems";
import { EtcdCluster as Construct } from "../../../../construct";
import { newCluster, withoutLockId } from "../../construct/new-cluster";
import { CA_A } from "../../manifests/pem";
import { filled, holesOf } from "./holes";
import { CLUSTERS, HOSTS } from "./samples";

jest.mock("../../../../components/cluster/declared", () => ({ declareOnce: () => {} }));
// A failed Output rejects promises that no test can reach.
jest.mock("../../../../components/arguments/secrets", () => ({
  ...jest.requireActual("../../../../components/arguments/secrets"),
  refuse: jest.fn(),
}));
jest.setTimeout(120_000);

const runs = (numRuns: number) => ({ numRuns: Number(process.env.ROLLOUT_SCHEDULES ?? numRuns), endOnFailure: true });

/** An Output for one of these keys must have a value. */
const NEEDED = /^(migrate|(tls\.issuer\.)?issuerRef|tls\.secrets\..*)$/;

function outcome(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    return { refusal: error.message };
  }
}

const ISSUERS = [
  { namespace: "shop", subject: { countries: ["PT"] }, privateKey: { algorithm: "RSA" } },
  { kind: "ClusterIssuer", issuerRef: { name: "root" } },
];
const ON_HOSTS = HOSTS.filter((args) => "spec" in (outcome(() => parseHosts(args)) as object));

const [CLUSTER, HOST, ISSUER] = (["clusterConfig", "hostsConfig", "issuerConfig"] as const).map((name) =>
  schemaOf(schemas()[name]),
);

/** A config, and some of the keys that it lacks. */
const withHoles = (samples: object[], schema) =>
  fc
    .constantFrom(...samples)
    .chain((args) =>
      fc.record({ args: fc.constant(args), holes: fc.subarray(holesOf(args, schema), { minLength: 1 }) }),
    );

describe("undefined is the same as an absent key", () => {
  test.each([
    ["parseSpec", parseSpec, CLUSTERS, CLUSTER],
    ["parseHosts", parseHosts, HOSTS, HOST],
    ["parseIssuer", (args) => parseIssuer("ca", args), ISSUERS, ISSUER],
  ])("in %s", (_, parse, samples, schema) => {
    for (const args of samples) {
      const all = filled(args, holesOf(args, schema), undefined);
      expect(outcome(() => parse(all))).toStrictEqual(outcome(() => parse(args)));
    }
  });

  test("in the cdk8s construct", async () => {
    jest.spyOn(console, "warn").mockImplementation(() => {});
    const synthesized = (props) =>
      outcome(() => {
        const { objects } = new Construct(Testing.chart(), "etcd", { ...props, ...newCluster() });
        return objects.map((object) => withoutLockId(object.toJson()));
      });
    const own = [["ca"], ["validate"]];
    const property = fc.property(withHoles(CLUSTERS, CLUSTER), ({ args, holes }) => {
      expect(synthesized(filled(args, [...holes, ...own], undefined))).toStrictEqual(synthesized(args));
    });
    await fc.assert(property, runs(20));
  });

  test("in hostSans", () => {
    const host = { name: "a", address: "192.0.2.1" };
    const hosts = [{ ...host, listenAddress: undefined }];
    expect(hostSans(hosts, { qualifiedNamesOnly: undefined })).toStrictEqual(hostSans([host]));
  });
});

/** The inputs of the declared resources. `argsWith` gets an Output that a preview does not know. */
async function declared(Component, isPreview: boolean, argsWith: (unknown: unknown) => object) {
  const registered = {};
  const newResource = ({ type, name, inputs }) => {
    // The first two, and Prerequisites, follow from whether an argument is an Output.
    const { __awaits, __createsNoObjects, __provider, ...others } = inputs;
    if (!type.endsWith(":Prerequisites")) registered[`${type} ${name}`] = others;
    const made = { privateKeyPem: "key", privateKeyPemPkcs8: "key", publicKeyPem: "key", certRequestPem: "request" };
    const own = { __ownerId: "id", __trustRevision: "1", __fingerprint: "1" };
    return { id: name, state: { ...inputs, ...made, ...own, certPem: CA_A } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", isPreview, "acme");
  const { result } = new pulumi.CustomResource("cloud:index:Thing", "new", { result: undefined });
  new Component("etcd", argsWith(result));
  await pulumi.runtime.waitForRPCs();
  return JSON.parse(JSON.stringify(registered, (_, each) => (pulumi.Output.isInstance(each) ? "unknown" : each)));
}

beforeAll(() => {
  jest.spyOn(console, "warn").mockImplementation(() => {});
  // Pulumi takes a stack trace for each resource and promise.
  Error.stackTraceLimit = 0;
});

describe.each([
  ["EtcdCluster", EtcdCluster, CLUSTERS.map((args) => ({ namespace: "db", ...args })), CLUSTER, isDeciding, "image"],
  ["EtcdHosts", EtcdHosts, ON_HOSTS, HOST, isDeciding, "dataDir"],
  [
    "EtcdIssuer",
    EtcdIssuer,
    ISSUERS.map((args) => ({ namespace: "db", ...args })),
    ISSUER,
    isDecidingForIssuer,
    "commonName",
  ],
])("%s declares the same resources", (_, Component, samples, schema, decides, late) => {
  const nothing = () => pulumi.output(undefined);

  test.each([
    ["undefined", false, false],
    ["undefined, while a preview does not know another argument", false, true],
    ["an Output of undefined", true, false],
    ["an Output of undefined, while a preview does not know another argument", true, true],
  ])("if absent keys are %s", async (__, isOutput, isPreview) => {
    const property = fc.property(withHoles(samples, schema), async ({ args, holes }) => {
      const paths = holes.filter((path) => !isOutput || !(decides(keyPath(path)) || NEEDED.test(keyPath(path))));
      const beside = (given) => (unknown) => ({ ...given(), ...(isPreview && { [late]: unknown }) });
      const absent = await declared(
        Component,
        isPreview,
        beside(() => args),
      );
      expect(Object.keys(absent).length).toBeGreaterThan(3);
      const given = () => filled(args, paths, isOutput ? nothing() : undefined);
      expect(await declared(Component, isPreview, beside(given))).toEqual(absent);
    });
    await fc.assert(property, runs(2));
  });
});

test("createNamespace: undefined creates no namespace that is an Output", async () => {
  const resources = await declared(EtcdCluster, false, () => ({
    namespace: pulumi.output("db"),
    createNamespace: undefined,
  }));
  expect(Object.keys(resources).filter((key) => /:(Namespace|StatefulSet) /.test(key))).toEqual([
    "kubernetes:apps/v1:StatefulSet etcd",
  ]);
});

describe("an Output of undefined for a key that decides which resources exist", () => {
  const specOf = (args) => ClusterArgs.read("etcd", args, undefined, () => {}).spec.promise();

  beforeAll(() => pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) }));

  test.each([{ ca: {} }, { issuer: {} }])("is absent if the source is %j", async (tls) => {
    const spec = await specOf({ tls: { ...tls, issuerRef: pulumi.output(undefined) } });
    expect(spec).toEqual(parseSpec({ tls }).spec);
  });

  test.each([
    ["migrate", {}],
    ["tls.issuer.issuerRef", { tls: { issuer: {} } }],
    ["tls.secrets.metrics-exporter", { tls: { secrets: { server: "a", peer: "b", client: "c" } } }],
  ])("is refused for %s", async (key, args) => {
    const given = filled(args, [key.split(".")], pulumi.output(undefined));
    await specOf(given);
    expect(refuse).toHaveBeenCalledWith([expect.stringContaining(`etcd:${key} = an empty Output: must have a value`)]);
  });
});
