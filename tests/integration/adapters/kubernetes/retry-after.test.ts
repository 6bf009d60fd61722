import { performance } from "node:perf_hooks";
import { EtcdAdapter, KubeAdapter, loadKubeConfig, Memory, PodForward } from "../../../../engine/adapters";
import { waitFor } from "../../../../engine/cluster";
import { FakeApiServer, failure } from "./fake-api-server";
import { FakePortForward, statusObject } from "./fake-port-forward";

// Sleeping moves the clock, and nothing else does.
let mockNow = 0;
async function mockSleep(ms: number): Promise<void> {
  const end = mockNow + ms;
  await new Promise(setImmediate);
  mockNow = Math.max(mockNow, end);
}
jest.mock("node:timers/promises", () => ({ setTimeout: (ms: number) => mockSleep(ms) }));

let api: FakeApiServer;
let kube: KubeAdapter;
/** When the server got each request, in seconds. */
let times: number[];

beforeEach(async () => {
  [mockNow, times] = [0, []];
  jest.spyOn(performance, "now").mockImplementation(() => mockNow);
  api = new FakeApiServer();
  api.server.on("request", () => times.push(mockNow / 1000));
  await api.start();
  kube = new KubeAdapter({ kubeconfig: api.kubeconfig });
});

afterEach(() => {
  jest.restoreAllMocks();
  return api.stop();
});

const TRUST = "/api/v1/namespaces/db/configmaps/trust";
const POD = "/api/v1/namespaces/db/pods/etcd-0";
const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "trust", namespace: "db" } };
const busy = (after: number | string, status = 429) =>
  failure(status, "Too many requests", { "retry-after": `${after}` });
const read = () => kube.configMapData("db", "trust");

function poll<T>(look: () => Promise<T>): Promise<T> {
  const clock = { monotonic: () => mockNow, sleep: mockSleep };
  const options = { clock, deadlineMs: 120_000, what: "it", code: "ETCD_MEMBER_NOT_READY" } as const;
  return waitFor(options, async () => ({ done: await look() }));
}

test.each([
  ["429", busy(32)],
  ["503", busy(32, 503)],
  [
    "a date, on the server's clock",
    failure(429, "busy", { date: "Mon, 01 Jan 2001 00:00:00 GMT", "retry-after": "Mon, 01 Jan 2001 00:00:32 GMT" }),
  ],
])("a read waits for 32 s after %s", async (_, answer) => {
  api.on("GET", TRUST, answer, { body: { data: { a: "1" } } });
  expect([await read(), times]).toEqual([{ a: "1" }, [0, 32]]);
});

test("a read gives up after a minute of pauses", async () => {
  api.on("GET", TRUST, busy(25));
  await expect(read()).rejects.toMatchObject({ kind: "unreached" });
  expect(times).toEqual([0, 25, 50]);
});

test("the first request to a server waits, too", async () => {
  api.on("GET", "/version", busy(32), { body: { minor: "37" } });
  expect([await kube.release(), times]).toEqual([37, [0, 32]]);
});

test.each(["0", "soon"])("a Retry-After of %s does not replace the backoff", async (after) => {
  api.on("GET", TRUST, busy(after));
  await expect(read()).rejects.toMatchObject({ status: 429 });
  expect(times.length).toBeLessThan(15);
});

test("a change waits only within its own time limit, and the engine's retry waits for the rest", async () => {
  api.on("PATCH", TRUST, busy(32), { body: configMap });
  await expect(kube.apply(configMap)).rejects.toThrow(/apply ConfigMap db\/trust: .*429.* wait 32 s/);
  expect(mockNow).toBe(0);
  await poll(() => kube.apply(configMap));
  expect(times).toEqual([0, 32]);
});

test("other reads, discovery and cached views keep the pause", async () => {
  api.on("PATCH", TRUST, busy(32));
  await expect(kube.apply(configMap)).rejects.toThrow("32 s");
  await Promise.all([read(), kube.remembering(new Memory()).serves("cert-manager.io/v1", "Issuer")]);
  expect(times).toEqual([0, 32, 32]);
});

test("a pause beyond a wait's deadline gets one request, and an error that names it", async () => {
  api.on("GET", TRUST, busy(600));
  await expect(poll(read)).rejects.toMatchObject({
    failureCode: "ETCD_KUBE_UNREACHABLE",
    message: expect.stringMatching(/waited 120 s for it: .*asked to wait 600 s .*Too many requests/),
  });
  expect(times).toEqual([0]);
});

describe("an eviction", () => {
  const evict = () => kube.evict("db", "etcd-0", "u1");
  beforeEach(() => api.on("GET", POD, { body: { metadata: { uid: "u1" } } }));

  test("that a disruption budget refuses can be repeated at once", async () => {
    // The API server's answer until the controller has seen a new budget.
    const body = { kind: "Status", message: "Cannot evict pod", details: { causes: [{ reason: "DisruptionBudget" }] } };
    api.on("POST", `${POD}/eviction`, { ...busy(10), body }, { status: 201 });
    expect([await evict(), await evict(), mockNow]).toEqual(["blocked", "evicted", 0]);
  });

  test("is not held back for later, when its health check would be out of date", async () => {
    api.on("POST", `${POD}/eviction`, busy(2), { status: 201 });
    await expect(evict()).rejects.toMatchObject({ kind: "unreached" });
    await expect(evict()).rejects.toThrow("wait 2 s");
    await expect(kube.deletePod("db", "etcd-0", "u1")).rejects.toThrow("wait 2 s");
    expect([mockNow, api.seen.length]).toEqual([0, 2]);
    expect([await poll(evict), times]).toEqual(["evicted", [0, 0, 2, 2]]);
  });

  test("waits as a dry run", async () => {
    api.on("POST", `${POD}/eviction`, busy(2), { status: 201 });
    await kube.tryEviction("db", "etcd-0");
    expect(times).toEqual([0, 2]);
  });
});

test.each([
  [32, [0, 32]],
  [600, [0]],
])("port-forwards keep a pause of %i s, which does not count against the member", async (seconds, expected) => {
  new FakePortForward(api).refusal = { ...statusObject(429, "quota"), retryAfter: seconds };
  api.server.on("upgrade", () => times.push(mockNow / 1000));
  const etcd = new EtcdAdapter(new PodForward(loadKubeConfig({ kubeconfig: api.kubeconfig })));
  const pod = { namespace: "db", pod: "etcd-0", host: "etcd-0", scheme: "http" } as const;
  const refused = { kind: "unreached", message: expect.stringContaining(`wait ${seconds} s`) };
  await expect(etcd.identity(pod, 2000)).rejects.toMatchObject(refused);
  await expect(etcd.probe(pod, 2000)).rejects.toMatchObject(refused);
  expect(times).toEqual(expected);
});
