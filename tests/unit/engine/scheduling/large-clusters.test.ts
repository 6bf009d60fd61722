import { ask, at, cordoned, HOST, labels, needing, node, pod, ZONE } from "./stop-setup";

describe("under an autoscaler, a member on a cordoned node", () => {
  const DRIVER_ZONE = "topology.ebs.csi.aws.com/zone";
  const MARK = { "karpenter.sh/nodepool": "default" };
  const nodes = (names = "a1 b1 c1", more = (_) => MARK, spec = {}) =>
    names
      .split(" ")
      .map((name) =>
        node(name, { ...spec, ...(name === "a1" && cordoned) }, { [DRIVER_ZONE]: name[0], ...more(name) }),
      );
  const on = (names) => names.split(" ").map((name, index) => pod(`db-${index}`, name));
  const usual = { nodes: nodes(), pods: on("a1 b1 c1"), volume: at(DRIVER_ZONE, "a") };
  const crowded = { nodes: nodes("a1 a2 b1 c1"), pods: on("a1 a2 b1") };
  const wish = (fields) => ({ next: needing("1Gi", fields) });
  const term = (topologyKey) => ({ topologyKey, labelSelector: { matchLabels: labels } });
  const spread = (key) =>
    wish({ topologySpreadConstraints: [{ ...term(key), maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] });
  const required = (kind, rule) =>
    wish({ affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: rule } } });
  const local = (key, value = (name) => name) => ({
    nodes: nodes(undefined, (name) => ({ ...MARK, [key]: value(name) })),
    volume: at(key, value("a1")),
  });
  const notInA = { nodeSelectorTerms: [{ matchExpressions: [{ key: ZONE, operator: "NotIn", values: ["zone-a"] }] }] };

  test.each([
    ["a volume of OpenEBS", local("openebs.io/nodeid", (name) => `id-${name}`)],
    ["a volume of TopoLVM", local("topology.topolvm.io/node")],
    ["a volume under any label that has the node's name", local("example.org/machine")],
    ["a local volume that names only its zone", { source: { local: { path: "/disk" } } }],
    ["a spread that excludes the volume's zone", { ...crowded, ...spread(ZONE) }],
    ["anti-affinity that excludes it", { ...crowded, ...required("podAntiAffinity", [term(ZONE)]) }],
    ["a selector that excludes it", wish({ nodeSelector: { [ZONE]: "zone-b" } })],
    ["node affinity that excludes it", required("nodeAffinity", notInA)],
    ["a selector for its node", wish({ nodeSelector: { [HOST]: "a1" } })],
    ["a spread over a label that no node has", spread(`${ZONE}s`)],
    [
      "a pool that the autoscaler does not manage",
      {
        nodes: nodes(undefined, (name) => (name === "a1" ? { pool: "etcd" } : MARK)),
        ...wish({ nodeSelector: { pool: "etcd" } }),
      },
    ],
    [
      "a taint on all nodes",
      { nodes: nodes(undefined, undefined, { taints: [{ key: "gpu", effect: "NoSchedule" }] }) },
    ],
  ])("keeps running with %s", async (_, given) => {
    expect((await ask({ ...usual, ...given })).refusal).toContain("db-0 would stay Pending");
  });

  test.each([
    ["a volume of its zone", {}],
    ["a spread over zones that it keeps", spread(ZONE)],
    ["a spread over nodes", spread(HOST)],
    ["anti-affinity between nodes", required("podAntiAffinity", [term(HOST)])],
    ["a selector for its zone", wish({ nodeSelector: { [ZONE]: "zone-a" } })],
    ["a pool without nodes", wish({ nodeSelector: { pool: "etcd" } })],
    ["a request for a larger node", { next: needing("9Gi") }],
    [
      "a new volume in a zone without nodes",
      { stop: { keepsVolume: false }, ...wish({ nodeSelector: { [ZONE]: "zone-d" } }) },
    ],
    [
      "zones that are named like their only node",
      { nodes: [node("a1", cordoned, { ...MARK, [ZONE]: "a1" })], volume: at(ZONE, "a1") },
    ],
  ])("restarts with %s", async (_, given) => {
    expect(await ask({ ...usual, ...given })).toMatchObject({
      refusal: "",
      warnings: [],
      notes: [expect.stringContaining("counts on it to add one")],
    });
  });

  test("restarts in a crowded zone once the spread is relaxed", async () => {
    const relaxed = wish({
      topologySpreadConstraints: [{ ...term(ZONE), maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway" }],
    });
    expect(await ask({ ...usual, ...crowded, ...relaxed, stopped: [0, 1, 2], volume: undefined })).toMatchObject({
      refusal: "",
    });
  });
});

describe("larger members on full nodes", () => {
  const among = (count, free) => {
    const names = Array.from({ length: count }, (_, index) => `n${index}`);
    return ask({
      nodes: names.map((name) => node(name)),
      pods: [0, 1, 2].map((index) => pod(`db-${index}`, `n${index}`)),
      others: names.slice(0, count - free).map((name) => pod(`batch-${name}`, name, needing("3Gi"), "other")),
      next: needing("3Gi"),
      stopped: [0, 1, 2],
    });
  };

  test("cost no more requests among 1,000 nodes than among 20", async () => {
    const [few, many] = [await among(20, 3), await among(1000, 3)];
    expect(many).toEqual({ refusal: "", warnings: [], asked: few.asked });
  });

  test("are refused if the last nodes have room for only two", async () => {
    expect((await among(1000, 2)).refusal).toMatch(/^[^\n]*db-2 would stay Pending.*997 more/);
  });
});
