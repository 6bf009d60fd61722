import { findApplicationProblems } from "../../../../engine/applications/problems";
import { notRolledOut, readApplications } from "../../../../engine/applications/workloads";
import { plainSpec, tlsSpec } from "../../../simulation/world";

const clients = [{ name: "shop", restart: ["statefulset/shop"] }];
const specOf = (tls = {}) => tlsSpec(3, { tls: { issuerRef: { name: "ca-a" }, clients, ...tls } });
const SECRET = { secret: { secretName: "db-client-shop-cert" } };
const BUNDLE = { configMap: { name: "db-trust-bundle" } };

function clusterWith({ volumes = [SECRET, BUNDLE], settings = {}, status, pods = [], spec = specOf() }) {
  const template = { spec: { containers: [], volumes } };
  const object = { kind: "StatefulSet", metadata: { generation: 2 }, spec: { template, ...settings }, status };
  const metadata = {
    name: "shop-0",
    ownerReferences: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "shop", controller: true }],
  };
  const list = async () => pods.map((pod) => ({ metadata, ...template, ...pod }));
  return { spec, get: async () => object, ports: { kube: { list } } };
}

// Kubernetes leaves out counts of zero, and a new object has no status.
test.each([
  ["its controller has not seen the change yet", {}],
  ["0 of 1 pods are updated, and 0 are available", { status: { observedGeneration: 2 } }],
  ["pod shop-0 is not ready", { status: { observedGeneration: 2 }, pods: [{}] }],
  [undefined, { status: { observedGeneration: 2 }, settings: { replicas: 0 } }],
])("a rollout is awaited because: %s", async (reason, given) => {
  const [application] = await readApplications(clusterWith(given));
  expect(notRolledOut(application)).toBe(reason);
});

test.each([
  ["its rollout is paused", true, { settings: { paused: true } }],
  ["has a partition", true, { settings: { updateStrategy: { rollingUpdate: { partition: 1 } } } }],
  ["nor ca.crt of its Secret", true, { volumes: [{ secret: { ...SECRET.secret, items: [{ key: "tls.crt" }] } }] }],
  ["uses neither Secret", false, { volumes: [] }],
])("an application is reported: %s", async (rule, cutsOff, given) => {
  const found = await findApplicationProblems(clusterWith(given), specOf());
  expect(found).toMatchObject([{ problem: { rule: expect.stringContaining(rule) }, cutsOff }]);
});

test("an application needs no certificate before TLS is added, or while plaintext works", async () => {
  expect(await findApplicationProblems(clusterWith({ volumes: [] }), plainSpec())).toEqual([]);
  const spec = specOf({ client: { alsoPlaintext: true } });
  expect(await findApplicationProblems(clusterWith({ volumes: [], spec }), spec)).toEqual([]);
});
