import type { EtcdSpec } from "../../../../config/types";
import { KubeAdapter, WorkloadEvents } from "../../../../engine/adapters";
import type { WorkloadEvent } from "../../../../engine/ports";
import { FakeApiServer, failure } from "./fake-api-server";

const EVENTS = "/api/v1/namespaces/db/events";
const AT = Date.parse("2026-01-02T03:04:05.678Z");
const TIME_LIMIT_MS = 400;

const place = { name: "etcd", namespace: "db", workload: { kind: "StatefulSet" } } as EtcdSpec;
const restarted: WorkloadEvent = { type: "Normal", reason: "MemberRestarted", message: "pass 1/1: restart etcd-2" };

let api: FakeApiServer;
let events: WorkloadEvents;

beforeEach(async () => {
  api = new FakeApiServer();
  await api.start();
  const kube = new KubeAdapter({ kubeconfig: api.kubeconfig }, { retryBudgetMs: 2 * TIME_LIMIT_MS });
  events = new WorkloadEvents(kube, { now: () => AT }, TIME_LIMIT_MS);
  api.on("GET", "/apis/apps/v1/namespaces/db/statefulsets/etcd", {
    body: { metadata: { name: "etcd", namespace: "db", uid: "w1" }, spec: { template: {} } },
  });
  api.on("POST", EVENTS, { status: 201 });
});

afterEach(() => api.stop());

const written = () => api.asked("POST", EVENTS).map(({ body }) => body as Record<string, unknown>);

test("an Event names the workload, so that `kubectl describe` finds it", async () => {
  await events.write(place, restarted);
  expect(written()).toEqual([
    expect.objectContaining({
      ...restarted,
      involvedObject: { apiVersion: "apps/v1", kind: "StatefulSet", namespace: "db", name: "etcd", uid: "w1" },
      source: { component: "pulumi-etcd", host: expect.any(String) },
      reportingComponent: "pulumi-etcd",
      firstTimestamp: "2026-01-02T03:04:05Z",
      lastTimestamp: "2026-01-02T03:04:05Z",
    }),
  ]);
});

test("Events of the same moment have different names, in their order", async () => {
  await Promise.all([1, 2, 3].map((number) => events.write(place, { ...restarted, message: String(number) })));
  const names = written().map(({ metadata, message }) => [message, (metadata as { name: string }).name] as const);
  const sorted = [...names].sort(([, a], [, b]) => (a < b ? -1 : 1));
  expect(sorted.map(([message]) => message)).toEqual(["1", "2", "3"]);
  expect(new Set(names.map(([, name]) => name)).size).toBe(3);
});

test("a long message is cut", async () => {
  await events.write(place, { ...restarted, message: "x".repeat(5000) });
  expect(written()[0]!.message).toMatch(/^x{1000}\.\.\.$/);
});

test("without a workload there is no Event", async () => {
  await events.write({ ...place, name: "new" }, restarted);
  expect(written()).toEqual([]);
});

test.each([
  ["the user may not create Events", failure(403, "events is forbidden")],
  ["the API server does not answer", { silent: true }],
  ["the API server is overloaded", failure(503, "try again")],
])("nothing fails if %s, and it takes no longer than the time limit", async (_, reply) => {
  api.on("POST", EVENTS, reply);
  const started = performance.now();
  await events.write(place, restarted);
  expect(written().length).toBeGreaterThan(0);
  expect(performance.now() - started).toBeLessThan(TIME_LIMIT_MS + 300);
});
