import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components";

jest.mock("../../../components/cluster/declared", () => ({ declareOnce: () => {} }));
jest.setTimeout(30_000);

let registered = [];
beforeEach(() => {
  registered = [];
  const newResource = ({ type, name, inputs }) => {
    registered.push({ type, name, inputs });
    return { id: name, state: { ...inputs, __ownerId: "id", __trustRevision: "1", __caBundle: "CAs" } };
  };
  return pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false, "acme");
});
afterEach(() => pulumi.runtime.waitForRPCs());

const known = (output) => new Promise((resolve) => output.apply(resolve));
const tls = { issuer: {}, clients: [{ name: "orders" }] };
const cluster = (args = {}, opts = {}) => new EtcdCluster("db", { namespace: "shop", tls, ...args }, opts);
const filesIn = async ({ volume }) =>
  ((await known(volume)).projected.sources ?? [])
    .flatMap(Object.values)
    .flatMap(({ name, items }) => items.map(({ path }) => `${name}/${path}`));

test("an application gets the Service, the trust bundle and its own certificate", async () => {
  const client = cluster().client("orders", { volumeName: "store" });
  expect(await known(client.endpoints)).toEqual([expect.stringMatching(/^https:..etcd\.shop\.svc/)]);
  expect(await filesIn(client)).toEqual([
    "etcd-trust-bundle/ca.crt",
    "etcd-client-orders-cert/tls.crt",
    "etcd-client-orders-cert/tls.key",
  ]);
  expect(client.volumeMount).toEqual({
    name: await known(client.volume.name),
    mountPath: "/var/run/store",
    readOnly: true,
  });
});

test.each([
  ["without TLS", { tls: undefined }, {}, "http", []],
  ["in plaintext", { tls: { ...tls, client: { alsoPlaintext: true } } }, { plaintext: true }, "http", []],
  [
    "without a certificate",
    { tls: { issuer: {}, client: { auth: "none" } } },
    {},
    "https",
    ["etcd-trust-bundle/ca.crt"],
  ],
])("%s, it gets only the files that it needs", async (_, args, options, scheme, files) => {
  const client = cluster(args).client("orders", options);
  expect((await known(client.endpoints))[0].split(":")[0]).toBe(scheme);
  expect(await filesIn(client)).toEqual(files);
});

test.each([
  ["only a certificate", {}, true, 1],
  ["a password", { secretName: "orders-password" }, true, 0],
  ["a certificate that it still uses", {}, false, 0],
])("a move to plaintext warns if it locks out the user, which has %s", async (_, user, plaintext, count) => {
  const warn = jest.spyOn(pulumi.log, "warn").mockResolvedValue();
  const auth = {
    secretName: "root",
    enabled: true,
    users: [{ name: "orders", permissions: [{ prefix: "o/" }], ...user }],
  };
  const args = { tls: { ...tls, client: { alsoPlaintext: pulumi.output(true) } }, auth };
  await known(cluster(args).client("orders", { plaintext }).endpoints);
  expect(warn.mock.calls.filter(([text]) => text.includes('client("orders").plaintext'))).toHaveLength(count);
  warn.mockRestore();
});

test("a volume without files has no empty list, which Pulumi would update on every run", async () => {
  const { projected } = await known(cluster({ tls: undefined }).client("orders").volume);
  expect(projected).toEqual({ defaultMode: 0o644 });
});

test("the key is read only on request, once, and as a secret", async () => {
  const etcd = cluster();
  const readers = async () => {
    await pulumi.runtime.waitForRPCs();
    return registered.filter(({ type }) => type.endsWith(":ClientFiles"));
  };
  etcd.client("orders");
  expect(await readers()).toEqual([]);
  etcd.client("orders").files();
  const files = etcd.client("orders").files();
  expect((await readers()).map(({ inputs }) => pulumi.runtime.isRpcSecret(inputs.__key))).toEqual([true]);
  expect(await Promise.all(Object.values(files).map(pulumi.isSecret))).toEqual([true, true, true]);
  const encoded = etcd.client("orders").secretData()["ca.crt"];
  expect([await known(encoded), await pulumi.isSecret(encoded)]).toEqual([btoa("CAs"), true]);
});

test("whatever an application connects with waits for the users, and what a password's Secret needs does not", async () => {
  const etcd = cluster({ auth: { secretName: "root", enabled: true } });
  const waits = async (output) =>
    [...(await output.allResources())].some((each) => each.constructor.name === "Authentication");
  const { endpoints, volume } = etcd.client("orders");
  const outputs = ["endpoints", "members", "caBundle", "trustBundleName", "clientSecretName", "clientSecretNames"].map(
    (name) => etcd[name],
  );
  expect(await Promise.all([endpoints, volume, ...outputs].map(waits))).not.toContain(false);
  expect(await Promise.all([etcd.namespace, etcd.serviceName].map(waits))).toEqual([false, false]);
});

test.each([
  ["order", {}, /^db: client\("order"\): .*no certificate.*one of its names: orders/],
  [undefined, {}, /client\(name\): must be plain text/],
  [pulumi.output("orders"), {}, /an Output.*must be plain text/],
  ["orders", { plaintext: true }, /plaintext = true: .*alsoPlaintext/],
  ["orders", { volumeName: "Etcd" }, /volumeName = "Etcd": must be a DNS label/],
  ["orders", { mountPath: "etcd" }, /mountPath = "etcd": must be an absolute path/],
  ["orders", { files: true }, /files: is not an option/],
])("wrong call %# is refused", (name, options, message) => {
  expect(() => cluster().client(name, options)).toThrow(message);
});

test("there are no files without TLS", () => {
  expect(cluster({ tls: undefined }).client("orders").files).toThrow("only while etcd:tls is set");
});
