import { parseSpec } from "../../../../config";
import { refreshApplications } from "../../../../engine/certificates";
import { Cluster } from "../../../../engine/cluster";
import { Failure } from "../../../../engine/ports";

const pod = (name, volume, phase = "Running") => ({
  metadata: { name },
  spec: { volumes: [volume] },
  status: { phase },
});
const PODS = [
  pod("plain", { secret: { secretName: "etcd-client-orders-cert" } }),
  pod("projected", { projected: { sources: [{ secret: { name: "etcd-client-orders-cert" } }] } }),
  pod("finished", { secret: { secretName: "etcd-client-orders-cert" } }, "Succeeded"),
  pod("root", { secret: { secretName: "etcd-client-cert" } }),
];

async function refresh(clients, annotatePod) {
  const progress = jest.fn();
  const ports = { kube: { list: async () => PODS, annotatePod }, clock: { now: () => 0 }, report: { progress } };
  await refreshApplications(new Cluster(ports, parseSpec({ tls: { issuer: {}, clients } }).spec));
  return progress.mock.calls.flat();
}

test.each([
  [[{ name: "orders" }], ["plain", "projected"]],
  [[], []],
])("with the applications %j, the kubelet refreshes the pods %j", async (clients, expected) => {
  const annotated = [];
  await refresh(clients, async (_, name) => annotated.push(name));
  expect(annotated).toEqual(expected);
});

test("a policy that forbids it does not stop the update", async () => {
  const lines = await refresh([{ name: "orders" }], () => Promise.reject(new Failure("forbidden", "denied")));
  expect(lines).toEqual([expect.stringMatching(/two minutes for their new files: denied$/)]);
});
