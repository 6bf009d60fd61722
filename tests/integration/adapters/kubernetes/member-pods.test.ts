import { performance } from "node:perf_hooks";
import { parseSpec } from "../../../../config";
import { KubeAdapter, Memory } from "../../../../engine/adapters";
import { FakeApiServer, failure } from "./fake-api-server";

const { spec } = parseSpec({ namespace: "db" });
const PODS = "/api/v1/namespaces/db/pods";
const workload = {
  metadata: { name: "etcd", uid: "w" },
  spec: { selector: { matchLabels: { app: "etcd" } }, template: { metadata: {} } },
};
const pod = { metadata: { name: "etcd-0", uid: "u1", ownerReferences: [{ uid: "w" }] } };
let api: FakeApiServer;
let kube: KubeAdapter;
let watched = {};

beforeEach(async () => {
  api = new FakeApiServer();
  await api.start();
  kube = new KubeAdapter({ kubeconfig: api.kubeconfig }, { timeoutMs: 1000 });
  watched = { body: { type: "MODIFIED" }, open: true };
  api.on("GET", "/apis/apps/v1/namespaces/db/statefulsets/etcd", { body: workload });
  api.on("GET", PODS, ({ query }) =>
    query.watch ? watched : { body: { metadata: { resourceVersion: "7" }, items: [pod] } },
  );
  api.on("GET", `${PODS}/etcd-0`, { body: pod });
  api.on("POST", `${PODS}/etcd-0/eviction`, { status: 201 });
});

afterEach(() => {
  jest.restoreAllMocks();
  return api.stop();
});

const watches = () => api.asked("GET", PODS).filter(({ query }) => query.watch);

test("a watch begins at the last list, and ends with its first event", async () => {
  expect(await kube.nextPodChange(spec)).toBe(false);
  await kube.pods(spec);
  expect(await kube.nextPodChange(spec)).toBe(true);
  expect(watches().map(({ query }) => query)).toEqual([
    { labelSelector: "app=etcd", watch: "true", resourceVersion: "7", timeoutSeconds: "1" },
  ]);
});

test.each([
  ["is forbidden", failure(403, "pods is forbidden")],
  ["never answers", { silent: true }],
])("a watch that %s is tried once, and the update polls", async (_, answer) => {
  watched = answer;
  await kube.pods(spec);
  expect([await kube.nextPodChange(spec), await kube.nextPodChange(spec)]).toEqual([false, false]);
  expect(watches()).toHaveLength(1);
});

test.each([
  ["not if it has just been listed", () => kube, 50, 0],
  ["if the list is older", () => kube, 51, 1],
  ["if the list may have come from a cache", () => kube.remembering(new Memory()), 0, 1],
])("a pod is read before its eviction: %s", async (_, lister, ageMs, reads) => {
  // A busy machine can pause this process for longer than a list counts as recent.
  const now = jest.spyOn(performance, "now").mockReturnValue(1000);
  await lister().pods(spec);
  now.mockReturnValue(1000 + ageMs);
  expect(await kube.evict("db", "etcd-0", "u1")).toBe("evicted");
  expect(api.asked("GET", `${PODS}/etcd-0`)).toHaveLength(reads);
});
