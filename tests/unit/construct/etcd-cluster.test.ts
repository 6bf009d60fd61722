import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Testing } from "cdk8s";
import { parseAllDocuments } from "yaml";
import { run } from "../../../commands/synth/command";
import { EtcdCluster } from "../../../construct";
import { CA_A } from "../manifests/pem";
import { newCluster } from "./new-cluster";

const folder = mkdtempSync(join(tmpdir(), "construct-"));
afterAll(() => rmSync(folder, { recursive: true }));

beforeAll(() => jest.spyOn(console, "warn").mockImplementation(() => {}));

const objectsIn = (yaml) => parseAllDocuments(yaml).flatMap((document) => document.toJS() ?? []);

function synthesize(props) {
  const chart = Testing.chart();
  const etcd = new EtcdCluster(chart, "etcd", { ...newCluster(), ...props });
  return { etcd, objects: Testing.synth(chart) };
}

test("has the objects that the command writes, with the issuer before its certificates", async () => {
  const config = { namespace: "orders", tls: { issuer: {}, clients: [{ name: "checkout" }] } };
  const keys = Object.entries(config).map(([key, value]) => [`etcd:${key}`, value]);
  writeFileSync(join(folder, "stack.yaml"), JSON.stringify({ config: Object.fromEntries(keys) }));
  writeFileSync(join(folder, "ca.pem"), CA_A);
  const written = [];
  const { lock } = newCluster();
  await run([join(folder, "stack.yaml"), "--lock", lock, "--new", "--ca", join(folder, "ca.pem")], {
    out: (text) => written.push(text),
    error: () => {},
  });
  const { etcd, objects } = synthesize({ ...config, lock });
  expect(objects).toEqual(objectsIn(written.join("")));
  expect(
    objects.filter(({ apiVersion }) => apiVersion.startsWith("cert-manager")).map(({ metadata }) => metadata.name),
  ).toEqual([
    ...["etcd-issuer-root", "etcd-issuer-ca-1", "etcd-issuer-ca-1"],
    ...["server", "peer", "client", "client-checkout"].map((alias) => `etcd-${alias}-cert`),
  ]);
  expect(etcd).toMatchObject({
    trustBundleName: "etcd-trust-bundle",
    clientSecretNames: { checkout: "etcd-client-checkout-cert" },
  });
});

test("with tls.issuer and without ca, nothing refers to a trust bundle", () => {
  const tls = { issuer: {}, certificates: [{ alias: "metrics-exporter" }] };
  const { etcd, objects } = synthesize({
    tls,
    backup: { schedule: "@daily" },
    monitoring: { tls: true, podMonitor: {} },
  });
  expect([etcd.missing, etcd.trustBundleName]).toEqual([[], undefined]);
  expect(JSON.stringify(objects)).not.toContain("trust-bundle");
  expect(etcd.workload.toJson().spec.template.spec.volumes.find(({ name }) => name === "tls-ca").secret).toMatchObject({
    secretName: "etcd-peer-cert",
    items: [{ key: "ca.crt", path: "ca.crt" }],
  });
  const [endpoint] = objects.find(({ kind }) => kind === "PodMonitor").spec.podMetricsEndpoints;
  expect(endpoint.tlsConfig.ca).toEqual({ secret: { name: "etcd-metrics-exporter-cert", key: "ca.crt" } });
});

test("with another issuer it says that the trust bundle is missing", () => {
  expect(synthesize({ tls: { issuerRef: { name: "ca" } } }).etcd.missing).toMatchObject([
    { name: "etcd-trust-bundle" },
  ]);
});

test.each([
  [{ replicas: 0 }, /^replicas = 0/],
  [{ tls: { issuer: {} }, ca: "ca.pem" }, /^ca: must contain CA certificates/],
  [{ migrate: { statefulSet: "old" } }, /^migrate: needs Pulumi/],
  [{ tls: { ca: {} } }, /^tls.ca: needs Pulumi.*Replace it with tls.issuer or tls.secrets/],
  [{ lock: undefined }, /^lock: is required.*For a new cluster.*new: true.*For a running one.*--write-lock/],
  [{ lock: "" }, /^lock = "": must be the path of a file/],
])("%j is refused", (props, message) => {
  expect(() => synthesize(props)).toThrow(message);
});

test.each([
  ["true", "new"],
  ["", "existing"],
])("the example runs on the built package; with NEW_CLUSTER=%j the members' cluster is %s", (NEW_CLUSTER, state) => {
  const env = { ...process.env, CDK8S_OUTDIR: folder };
  const example = [join(__dirname, "../../../examples/cdk8s/main.ts")];
  // The first run creates the lock file.
  for (const value of new Set(["true", NEW_CLUSTER]))
    execFileSync(process.execPath, example, { env: { ...env, NEW_CLUSTER: value }, cwd: folder, stdio: "pipe" });
  const objects = objectsIn(readFileSync(join(folder, "orders.k8s.yaml"), "utf8"));
  expect(objects.find(({ kind }) => kind === "StatefulSet").metadata.labels.team).toBe("orders");
  expect(objects.find(({ kind }) => kind === "ConfigMap").data.ETCD_INITIAL_CLUSTER_STATE).toBe(state);
});

test("a text for `new` is refused", () => {
  expect(() => new EtcdCluster(Testing.chart(), "etcd", { new: "false" })).toThrow(
    /new = "false": must be true or false/,
  );
});

test("a construct without props is asked for its lock file", () => {
  expect(() => new EtcdCluster(Testing.chart(), "etcd")).toThrow(/^lock: is required/);
});
