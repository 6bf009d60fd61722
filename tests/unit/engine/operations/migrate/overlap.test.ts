import "../../../../simulation/world/quick";
import { describeProblem, parseSpec } from "../../../../../config";
import { overlapsOf } from "../../../../../engine/operations/migrate/overlap";
import { plainSpec, Scenario } from "../../../../simulation/world";

const NAME = "app.kubernetes.io/name";
const INSTANCE = "app.kubernetes.io/instance";
const CHART = { [NAME]: "etcd", [INSTANCE]: "orders" };

const service = (name, selector) => ({ kind: "Service", metadata: { name }, spec: { selector } });
const budget = (name, selector) => ({ kind: "PodDisruptionBudget", metadata: { name }, spec: { selector } });
const oldSet = (pod, claim = {}) => ({
  metadata: { name: "orders-etcd" },
  spec: {
    replicas: 3,
    template: { metadata: { labels: pod } },
    volumeClaimTemplates: [{ metadata: { labels: claim } }],
  },
});

function refusals(config, old, ...objects) {
  const { spec } = parseSpec({ name: "orders", migrate: { statefulSet: "orders-etcd" }, ...config });
  return overlapsOf(spec, old, objects).map(describeProblem).join("\n");
}

const among = { matchExpressions: [{ key: INSTANCE, operator: "In", values: ["orders", "orders-v2", "old"] }] };

test.each([
  ["a Service", oldSet(CHART), [service("client", CHART)], /Service client would also select the new pods/],
  ["a budget", oldSet({ [INSTANCE]: "old" }), [budget("pdb", among)], /PodDisruptionBudget pdb would also select/],
  ["the label of the pods", oldSet({ ...CHART, app: "x" }), [service("a", { app: "x" })], /by their label .*=orders/],
  ["the label of the claims", oldSet({ app: "x" }, CHART), [], /delete the new pods and PersistentVolumeClaims/],
  ["our selectors", oldSet({ ...CHART, "app.kubernetes.io/component": "member" }), [], /also select the old pods/],
  ["a name whose successor is taken", oldSet(CHART), [service("orders-v2-pods", {})], /such as orders-v3/],
])("a name is refused for %s, and the suggested one is not", (_, old, objects, text) => {
  const refusal = refusals({}, old, ...objects);
  expect(refusal).toMatch(/^etcd:name = "orders"/);
  expect(refusal).toMatch(text);
  expect(refusals({ name: /such as ([\w-]+)/.exec(refusal)[1] }, old, ...objects)).toBe("");
});

test("the suggestion for the longest name is valid", () => {
  const name = "a".repeat(52);
  const old = oldSet({ [INSTANCE]: name });
  expect(refusals({ name: /such as ([\w-]+)/.exec(refusals({ name }, old))[1] }, old)).toBe("");
});

test("where no name helps, a narrower selector does", () => {
  const old = oldSet({ [NAME]: "etcd", app: "x" });
  expect(refusals({}, old, service("a", { [NAME]: "etcd" }))).toMatch(/Service a .*under any name.*such as app=x/);
  expect(refusals({}, old, service("a", { [NAME]: "etcd", app: "x" }))).toBe("");
  expect(refusals({ pod: { labels: { app: "x" } } }, old, service("a", { app: "x" }))).toContain("etcd:pod.labels");
});

test("objects that are not those of the old pods do not count", () => {
  const objects = [service("for-the-new", CHART), service("external", undefined), budget("all", {})];
  expect(refusals({}, oldSet({ app: "x" }), ...objects)).toBe("");
});

describe("with three members", () => {
  const migrating = (more = {}) => plainSpec(3, { migrate: { statefulSet: "old", ...more } });
  function release(scenario, name) {
    const { old } = scenario.world;
    old.labels = { [NAME]: "etcd", [INSTANCE]: name };
    old.services = [service("old", old.labels)];
  }

  test("the name of the release is refused before anything joins, and another is accepted", async () => {
    const scenario = new Scenario(migrating(), { old: 3 });
    scenario.world.timeline.advance(30_000);
    release(scenario, "db");
    await expect(scenario.once(migrating())).rejects.toThrow(/Service old would also select.*such as db-v2/);
    expect(scenario.world.raft.members).toHaveLength(3);
    release(scenario, "other");
    await scenario.once(migrating());
    expect(scenario.world.raft.members).toHaveLength(6);
  });

  test("a migration that has begun is finished", async () => {
    const scenario = new Scenario(migrating(), { old: 3 });
    scenario.world.timeline.advance(30_000);
    await scenario.once(migrating());
    release(scenario, "db");
    await scenario.once(migrating({ removeOld: true }));
    expect(scenario.world.raft.members.map(({ name }) => name)).toEqual(["db-0", "db-1", "db-2"]);
  });
});
