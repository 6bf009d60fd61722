import { KubeAdapter, Memory } from "../../../../engine/adapters";
import { FakeApiServer, failure } from "./fake-api-server";

const PODS = "/api/v1/namespaces/db/pods";
let api: FakeApiServer;
let kube: KubeAdapter;

beforeEach(async () => {
  api = new FakeApiServer();
  await api.start();
  kube = new KubeAdapter({ kubeconfig: api.kubeconfig }).remembering(new Memory());
});

afterEach(() => api.stop());

describe("a long list", () => {
  const pods = Array.from({ length: 1200 }, (_, index) => ({ metadata: { name: `p${index}` } }));
  const page = ({ query }) => {
    const from = Number(query.continue ?? 0);
    const to = from + Number(query.limit ?? pods.length);
    return { body: { metadata: { continue: to < pods.length ? String(to) : "" }, items: pods.slice(from, to) } };
  };
  const queries = () => api.asked("GET", PODS).map(({ query }) => query);

  test("comes in pages, each with the selector", async () => {
    api.on("GET", PODS, page);
    expect(await kube.list("v1", "Pod", "db", "a=b")).toMatchObject(pods);
    const each = { labelSelector: "a=b", limit: "500" };
    expect(queries()).toEqual([each, { ...each, continue: "500" }, { ...each, continue: "1000" }]);
  });

  test("goes on after an empty page", async () => {
    api.on("GET", PODS, { body: { metadata: { continue: "1199" }, items: [] } }, page);
    expect(await kube.list("v1", "Pod", "db")).toMatchObject([pods[1199]]);
  });

  test("begins again if its revision has been compacted", async () => {
    api.on("GET", PODS, page, failure(410, "the continue parameter is too old"), page);
    expect(await kube.list("v1", "Pod", "db")).toMatchObject(pods);
    expect(queries().map((query) => query.continue)).toEqual([undefined, "500", undefined, "500", "1000"]);
  });

  test.each([
    ["p3", 50],
    ["p60", 550],
    ["none", 1200],
  ])("is searched for %s among %d objects", async (name, count) => {
    api.on("GET", PODS, page);
    const isEnough = ({ metadata }) => metadata.name === name;
    expect(await kube.list("v1", "Pod", "db", undefined, undefined, isEnough)).toHaveLength(count);
  });
});

describe("the dry run of a member's pod", () => {
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "db-1", namespace: "db", ownerReferences: [{}] } };
  const admitted = ({ body }) => ({ body: { ...body, spec: { priority: 7 } } });
  const taken = () => failure(409, "already exists");
  const refused = () => failure(403, "not this name");
  const ask = (own, twin) => {
    api.on("POST", PODS, (request) => (request.body.metadata.name === "db-1" ? own : twin)(request));
    return kube.apply(pod, { dryRun: true });
  };

  test.each([
    ["a free name", admitted, refused],
    ["a name that is taken", taken, admitted],
  ])("shows what admission adds under %s, and writes nothing", async (_, own, twin) => {
    expect(await ask(own, twin)).toEqual({ ...pod, spec: { priority: 7 } });
    const seen = api.seen.map(({ body, query }) => `${body.metadata.name} ${query.dryRun}`);
    expect(seen.sort()).toEqual(["db-1 All", "db-dry-run-1 All"]);
  });

  test.each([
    ["forbidden", refused, admitted],
    ["conflict", taken, refused],
  ])("is judged by its own name alone: %s", async (kind, own, twin) => {
    await expect(ask(own, twin)).rejects.toMatchObject({ kind });
  });
});
