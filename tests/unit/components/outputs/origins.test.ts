import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../../components";
import { toWire } from "../../../../components/state/wire";
import { CA_A } from "../../manifests/pem";

jest.mock("../../../../components/cluster/declared", () => ({ declareOnce: () => {} }));

const registered = jest.spyOn(MockMonitor.prototype, "registerResource");

beforeAll(() => {
  jest.spyOn(console, "warn").mockImplementation(() => {});
  // Pulumi takes a stack trace for each resource and promise.
  Error.stackTraceLimit = 0;
});

/** What the engine gets of each resource. With a `state`, it is a preview that knows no value of `from`. */
async function declare(program, state?: object) {
  registered.mockClear();
  const made = {
    privateKeyPem: "key",
    certRequestPem: "request",
    certPem: CA_A,
    __ownerId: "id",
    __trustRevision: "1",
  };
  const newResource = ({ name, inputs }) => ({ id: name, state: { ...inputs, ...made } });
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs: state }) }, "etcd", "test", !!state, "acme");
  const { result } = new pulumi.CustomResource("cloud:index:Thing", "origin", { result: undefined });
  program((value) => result.apply(() => value));
  await pulumi.runtime.waitForRPCs();
  const hasOrigin = (urns: string[]): boolean => urns.some((urn) => urn.endsWith("::origin"));
  return registered.mock.calls
    .filter(([request]) => request.getCustom() && request.getName() !== "origin")
    .map(([request]) => ({
      type: request.getType(),
      inputs: request.getObject().toJavaScript(),
      isAfter: hasOrigin(request.getDependenciesList()),
      bound: [...request.getPropertydependenciesMap().entries()]
        .filter(([, each]) => hasOrigin(each.getUrnsList()))
        .map(([property]) => property),
    }));
}

const cluster = (from, tls) =>
  new EtcdCluster("db", {
    namespace: from("shop"),
    image: from("localhost/etcd:v3.7.3"),
    auth: { secretName: from("root"), enabled: true },
    backup: { schedule: from("@daily"), volume: { class: from("cold") } },
    tls,
  });
const issuer = (from) => new EtcdIssuer("ca", { namespace: from("shop"), duration: from("87600h") });
const hosts = (address, privateKeyFile) =>
  new EtcdHosts("db", { hosts: [{ name: "a", address }], ssh: { privateKeyFile }, tls: { ca: {} } });

test.each([
  ["tls.issuer", (from) => cluster(from, { issuer: {} })],
  ["tls.ca", (from) => cluster(from, { ca: {} })],
  ["tls.secrets", (from) => cluster(from, { secrets: { server: from("a"), peer: "b", client: "c" } })],
  ["EtcdIssuer", issuer],
  // An address also tells the machine, whose marker depends on it.
  ["EtcdHosts", (from) => hosts("192.0.2.1", from("key"))],
])("%s: resources follow the origin of an argument, but none of their properties depends on it", async (_, program) => {
  const all = await declare(program);
  expect(all.length).toBeGreaterThan(3);
  expect(all.flatMap(({ bound }) => bound)).toEqual([]);
  // The resources of @pulumi/tls exist only in the state.
  expect(all.filter(({ type, isAfter }) => !isAfter && !type.startsWith("tls:"))).toEqual([]);
});

test("Pulumi asks each component before it deletes the Namespace, also one that has it from another", async () => {
  const all = await declare(() => {
    const { metadata } = new k8s.core.v1.Namespace("origin", { metadata: { name: "shop" } }, { retainOnDelete: true });
    new EtcdIssuer("ca", { namespace: new EtcdCluster("db", { namespace: metadata.name }).namespace });
  });
  expect(all.flatMap(({ bound }) => bound)).toEqual(["__replacesNamespace", "__replacesNamespace"]);
});

test("of EtcdHosts, only a marker depends on the origin of an address", async () => {
  const all = await declare((from) => hosts(from("192.0.2.1"), from("key")));
  expect(all.flatMap(({ bound }) => bound)).toEqual(["__machine0"]);
});

test("a preview takes the last namespace and StorageClass for unknown ones", async () => {
  const stored = (component, kind, name, outputs) => {
    const type = `pulumi-nodejs:dynamic/etcd:${kind}`;
    return { [`urn:pulumi:test::etcd::etcd:index:${component}$${type}::${name}`]: { type, outputs: toWire(outputs) } };
  };
  const all = await declare((from) => [cluster(from, { issuer: { duration: from("87600h") } }), issuer(from)], {
    ...stored("EtcdCluster", "Rollout", "db", { spec: { namespace: "last", backup: { volume: { class: "slow" } } } }),
    ...stored("EtcdIssuer", "IssuerSecret", "ca-1", { issuer: { namespace: "last", generation: 1 } }),
  });
  const objects = all.filter(({ type }) => type.startsWith("kubernetes:")).map(({ inputs }) => inputs);
  expect(new Set(objects.map(({ metadata }) => metadata.namespace))).toEqual(new Set(["last"]));
  expect(objects.find(({ kind }) => kind === "PersistentVolumeClaim").spec.storageClassName).toBe("slow");
});

test("a preview takes the last names of a certificate if it does not know the address of a host", async () => {
  const type = "tls:index/certRequest:CertRequest";
  const all = await declare((from) => hosts(from("192.0.2.1"), "key"), {
    [`urn:pulumi:test::etcd::etcd:index:EtcdHosts$${type}::db-peer`]: { type, outputs: { ipAddresses: ["192.0.2.9"] } },
  });
  expect(all.map(({ inputs }) => inputs.ipAddresses).filter(Array.isArray)).toEqual([["192.0.2.9"]]);
});
