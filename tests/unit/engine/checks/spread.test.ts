import { parseSpec } from "../../../../config";
import { placementWarnings, spreadNotes } from "../../../../engine/checks";
import { Failure } from "../../../../engine/ports";

const ZONE = "topology.kubernetes.io/zone";

/** The letter in a node's name is its zone. */
const node = (name: string, spec = {}, labels = {}) => ({
  metadata: { name, labels: { [ZONE]: name[0], ...labels } },
  spec,
});

async function notes(places: string, nodes: ReturnType<typeof node>[], { pod = {}, missing = [] as object[] } = {}) {
  const pods = places.split(" ").map((place, ordinal) => ({ name: `db-${ordinal}`, node: place }));
  const { spec } = parseSpec({ name: "db", replicas: pods.length, pod });
  const kube = {
    missingPermissions: async () => missing,
    get: async (...args: string[]) => nodes.find(({ metadata }) => metadata.name === args[3]),
    list: async () => nodes,
  };
  return (await spreadNotes({ spec, ports: { kube } } as never, pods as never)).join();
}

const all = (names: string) => names.split(" ").map((name) => node(name));

test.each([
  ["a1 a1 b1", "a1 b1 c1", /^db-0, db-1 share the node a1: if it fails, the quorum is lost. The node c1 could/],
  ["a1 a1 a1", "a1 a2", /^db-0, db-1, db-2 share the node a1.* a2 could/],
  ["a1 a2 b1", "a1 a2 b1 c1", /^db-0, db-1 share the zone a: .* The zone c could/],
  ["a1 a2 a3 b1 c1", "a1 a2 a3 b1 c1", /^db-0, db-1, db-2 share the zone a: .* The zone b could/],
  ["a1 b1 c1", "a1 a2 b1 c1", /^$/],
  ["a1 a1 a1", "a1", /^$/],
  ["a1 a2 b1", "a1 a2 b1 b2", /^$/],
  ["a1 a1 b1 b1 c1", "a1 b1 c1 c2", /^$/],
  ["a1", "a1 b1", /^$/],
])("members on %s, among the nodes %s", async (places, nodes, note) => {
  expect(await notes(places, all(nodes))).toMatch(note);
});

const taints = [{ key: "gpu", value: "yes", effect: "NoSchedule" }];
const only = (operator: string, values?: string[]) => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: "disk", operator, values }] }];
  return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
};

test.each([
  [node("c1", { taints }), {}, false],
  [node("c1", { taints }), { tolerations: [{ key: "gpu", value: "yes" }] }, true],
  [node("c1", { taints }), { tolerations: [{ operator: "Exists", effect: "NoExecute" }] }, false],
  [node("c1"), { nodeSelector: { disk: "ssd" } }, false],
  [node("c1", {}, { disk: "ssd" }), only("In", ["ssd"]), true],
  [node("c1", {}, { disk: "ssd" }), only("DoesNotExist"), false],
])("only a node that takes members counts: %j, %j", async (other, pod, counts) => {
  expect((await notes("a1 a1 b1", [...all("a1 b1"), other], { pod })).includes("node c1")).toBe(counts);
});

test("who may not read nodes gets no note", async () => {
  expect(await notes("a1 a1 a1", all("a1 b1 c1"), { missing: [{}] })).toBe("");
});

describe("among many nodes", () => {
  const pods = ["a1", "a2", "b1"].map((place, ordinal) => ({ name: `db-${ordinal}`, node: place }));
  const { spec } = parseSpec({ pod: { nodeSelector: { disk: "ssd" } } });
  const cluster = (calls) => ({
    spec,
    ports: { kube: { missingPermissions: async () => [], get: async (...args) => node(args[3]), ...calls } },
  });
  const late = () => Promise.reject(new Failure("unreached", "no answer in time"));

  test("the note asks only for one node that could help", async () => {
    const list = jest.fn(async () => []);
    await spreadNotes(cluster({ list }), pods);
    const [[, , , selector, , isEnough], ...more] = list.mock.calls;
    expect([selector, more]).toEqual([`disk=ssd,${ZONE},${ZONE} notin (a,b)`, []]);
    expect([node("c1", {}, { disk: "ssd" }), node("c2", { taints }, { disk: "ssd" })].map(isEnough)).toEqual([
      true,
      false,
    ]);
  });

  test("a read that fails costs only the note or the warning", async () => {
    for (const calls of [{ list: late }, { get: late }]) expect(await spreadNotes(cluster(calls), pods)).toEqual([]);
    expect(await placementWarnings(cluster({ list: late }), pods)).toEqual([]);
  });
});

describe("before members restart", () => {
  async function warnings(places: string, pod: object) {
    const { spec } = parseSpec({ pod });
    const kube = { missingPermissions: async () => [], list: async () => all("a1 a2 b1 c1") };
    const pods = places.split(" ").map((place) => ({ node: place }));
    return (await placementWarnings({ spec, ports: { kube } } as never, pods as never)).join();
  }

  const spread = (more = {}) => ({
    topologySpreadConstraints: [{ topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", ...more }],
  });

  test.each([
    ["a1 b1 c1", spread(), /^$/],
    ["a1 a2 b1", spread(), /not yet spread .* Use ScheduleAnyway/],
    ["a1 a2 b1", spread({ whenUnsatisfiable: "ScheduleAnyway" }), /^$/],
    ["a1 b1 c1", spread({ topologyKey: `${ZONE}s` }), /no node has the label topology.kubernetes.io\/zones/],
    ["a1 b1 c1", { nodeSelector: { disk: "sdd" } }, /no node can currently run a member/],
  ])("on %s with %j", async (places, pod, warning) => {
    expect(await warnings(places, pod)).toMatch(warning);
  });
});
