import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts } from "../../../../components";
import { isDeciding, parseHosts } from "../../../../config";
import { schemaOf, schemas } from "../../../../config/input";
import { valueKeys } from "../../docs/effects/keys";
import { CA_A } from "../../manifests/pem";
import { CLUSTERS, HOSTS } from "./samples";

// Every case declares the same cluster.
jest.mock("../../../../components/cluster/declared", () => ({ declareOnce: () => {} }));

jest.setTimeout(30_000);

let registered = {};

beforeAll(() => {
  jest.spyOn(console, "warn").mockImplementation(() => {});
  // Pulumi takes a stack trace for each resource and promise.
  Error.stackTraceLimit = 0;
  const newResource = ({ type, name, inputs }) => {
    // The first two, and Prerequisites, follow from whether an argument is an Output.
    const { __awaits, __createsNoObjects, __provider, ...others } = inputs;
    if (!type.endsWith(":Prerequisites")) registered[`${type} ${name}`] = others;
    const made = {
      privateKeyPem: "key",
      privateKeyPemPkcs8: "key",
      publicKeyPem: "key",
      certPem: CA_A,
      certRequestPem: "request",
    };
    return { id: name, state: { ...inputs, ...made, __ownerId: "id", __trustRevision: "1", __fingerprint: "1" } };
  };
  return pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "acme");
});

async function declare(Component, args) {
  registered = {};
  new Component("etcd", args);
  await pulumi.runtime.waitForRPCs();
  return registered;
}

/** A copy with an Output in the place of a key; undefined if the arguments lack it. */
function withOutput(value, [step, ...rest]) {
  if (value === undefined) return undefined;
  if (step === undefined) return pulumi.output(value);
  const name = step === "[]" ? value.findIndex((item) => withOutput(item, rest)) : step;
  const inner = withOutput(value[name], rest);
  return inner && Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [name]: inner });
}

function isForHosts(args) {
  try {
    return parseHosts(args);
  } catch {
    return false;
  }
}

/** Hosts share these keys with Kubernetes, and refuse every value. */
const NOT_ON_HOSTS = /^tls\.(certificates|clients)\[\]\.(issuerRef\.|privateKey\.rotationPolicy)/;

describe.each([
  [
    "EtcdCluster",
    EtcdCluster,
    valueKeys(schemaOf(schemas().clusterConfig)),
    CLUSTERS.map((args) => ({ createNamespace: false, ...args })),
  ],
  [
    "EtcdHosts",
    EtcdHosts,
    valueKeys(schemaOf(schemas().hostsConfig)).filter((key) => !NOT_ON_HOSTS.test(key)),
    HOSTS.filter(isForHosts),
  ],
])("%s declares the same resources with an Output", (_, Component, keys, samples) => {
  const plain = new Map();
  test.each(keys)("%s", async (key) => {
    const path = key.replaceAll("[]", ".[]").split(".");
    const args = samples.find((each) => withOutput(each, path));
    expect(args).toBeDefined();
    let late = withOutput(args, path);
    if (isDeciding(key.replaceAll("[]", "[0]"))) {
      expect(() => new Component("etcd", late)).toThrow("must be known when the program runs");
      await pulumi.runtime.waitForRPCs();
      // The key must keep its effect beside an Output of another.
      late = { ...args, version: pulumi.output(args.version) };
    }
    if (!plain.has(args)) plain.set(args, await declare(Component, args));
    expect(Object.keys(plain.get(args)).join()).toContain("Rollout");
    expect(await declare(Component, late)).toEqual(plain.get(args));
  });
});
