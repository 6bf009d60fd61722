import { ask, at, cordoned, fine, HOST, labels, needing, node, pod, refusing, ZONE } from "./stop-setup";

test("a member that fits where it is needs no list of nodes or pods", async () => {
  const found = await ask();
  expect(found).toMatchObject(fine);
  expect(found.asked.sort()).toEqual(["PodDisruptionBudget", "ResourceQuota"]);
});

test("a member that is down may restart whatever speaks against it", async () => {
  const stop = { pod: { name: "db-0", ordinal: 0, ready: false } };
  expect(await ask({ stop, nodes: [node("a", cordoned)], admit: refusing("Forbidden", "no") })).toMatchObject(fine);
});

describe("nodes", () => {
  const closed = [node("a", cordoned), node("b"), node("c")];
  const apart = {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST, labelSelector: { matchLabels: labels } }],
    },
  };
  const spread = (more = {}) => ({
    topologySpreadConstraints: [
      {
        topologyKey: ZONE,
        maxSkew: 1,
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: { matchLabels: labels },
        ...more,
      },
    ],
  });
  const tainted = [node("a", { taints: [{ key: "gpu", effect: "NoSchedule" }] })];
  const neighbour = [pod("batch", "a", needing("2Gi"), "other")];
  const together = [0, 1, 2].map((index) => pod(`db-${index}`, "a"));

  test.each([
    [
      "a cordon and a local volume",
      { nodes: closed, volume: at(HOST, "a") },
      /node a is cordoned.*kubectl uncordon a.*rollout.replace to db-0/,
    ],
    [
      "a cordon and the local volume of the only member",
      { nodes: closed, volume: at(HOST, "a"), config: { replicas: 1 } },
      /kubectl uncordon a.*The only member of a cluster cannot move/,
    ],
    [
      "a cordon and a volume of its zone",
      { nodes: closed, volume: at(ZONE, "zone-a") },
      /node a is cordoned.*add `nodes` to etcd:rollout.skipChecks/,
    ],
    [
      "a cordon and anti-affinity",
      { nodes: closed, next: needing("1Gi", { affinity: apart }) },
      /node b is too close to db-1/,
    ],
    [
      "a cordon and a spread over zones",
      { nodes: closed, next: needing("1Gi", spread()) },
      /node b would put too many members into zone-b/,
    ],
    [
      "a new spread and a local volume",
      { pods: together, volume: at(HOST, "a"), next: needing("1Gi", spread()) },
      /too many members into zone-a/,
    ],
    [
      "GKE's name for the scheduler",
      { nodes: tainted, next: needing("1Gi", { schedulerName: "gke.io/optimize-utilization-scheduler" }) },
      /node a has the taint/,
    ],
    ["a taint", { nodes: tainted }, /node a has the taint gpu:NoSchedule/],
    [
      "a selector that no node has",
      { next: needing("1Gi", { nodeSelector: { pool: "etcd" } }) },
      /node a does not match/,
    ],
    [
      "a misspelt selector and a local volume, without advice to replace the member",
      { volume: at(HOST, "a"), next: needing("1Gi", { nodeSelector: { pool: "ectd" } }) },
      /lacks the label pool=ectd.*Correct etcd:pod, or the node's labels\. If [^.]*`nodes` to etcd:rollout.skipChecks$/,
    ],
    [
      "a request that no node has room for",
      { next: needing("5Gi") },
      /node a has 4.0 GiB of memory available, and the pod requests 5.0 GiB/,
    ],
    [
      "a pod of another namespace in the way",
      { others: neighbour, volume: at(HOST, "a"), next: needing("3Gi") },
      /has 2.0 GiB of memory available/,
    ],
    [
      "room for one larger member, but not for all",
      { nodes: [node("a")], pods: together, stopped: [0, 1, 2], next: needing("2Gi") },
      /^[^\n]*db-1 would stay Pending/,
    ],
    [
      "an autoscaler, but a local volume",
      { nodes: [node("a", cordoned, { "karpenter.sh/nodepool": "x" })], volume: at(HOST, "a") },
      /is cordoned/,
    ],
  ])("refuse with %s", async (_, given, text) => {
    expect((await ask(given)).refusal).toMatch(text);
  });

  test.each([
    ["a volume that can follow", { nodes: closed }],
    ["a new volume", { nodes: closed, volume: at(HOST, "a"), stop: { keepsVolume: false } }],
    ["a spread that honours taints", { nodes: closed, next: needing("1Gi", spread({ nodeTaintsPolicy: "Honor" })) }],
    ["anti-affinity on its own node", { next: needing("1Gi", { affinity: apart }) }],
    ["a toleration", { nodes: tainted, next: needing("1Gi", { tolerations: [{ key: "gpu", operator: "Exists" }] }) }],
    ["the room of the old pod", { others: neighbour, volume: at(HOST, "a"), next: needing("2Gi") }],
    ["a higher priority", { others: neighbour, volume: at(HOST, "a"), next: needing("3Gi", { priority: 10 }) }],
  ])("do not with %s", async (_, given) => {
    expect(await ask(given)).toMatchObject(fine);
  });

  test.each([
    ["an autoscaler", { nodes: [node("a", cordoned, { "karpenter.sh/nodepool": "x" })] }, /is cordoned. An autoscaler/],
    ["another scheduler", { nodes: tainted, next: needing("1Gi", { schedulerName: "volcano" }) }, /scheduler volcano/],
  ])("are left to %s, as the plan notes", async (_, given, text) => {
    expect(await ask(given)).toMatchObject({ ...fine, notes: [expect.stringMatching(text)] });
  });

  test.each([
    ["no right to read nodes", { nodes: tainted, forbidden: ["list nodes"] }, /may not get and list nodes/],
    [
      "no right to read volumes",
      { nodes: closed, forbidden: ["list persistentvolumes"] },
      /may not list persistentvolumes/,
    ],
    ["no right to read other pods", { next: needing("2Gi"), forbidden: ["list pods"] }, /pods of all namespaces/],
  ])("warn with %s, and name the key", async (_, given, text) => {
    const { refusal, warnings } = await ask(given);
    expect({ refusal, warnings }).toEqual({ refusal: "", warnings: [expect.stringMatching(text)] });
    expect(warnings[0]).toContain("add `nodes` to etcd:rollout.skipChecks");
  });
});

describe("admission", () => {
  const over = refusing("Forbidden", "exceeded quota: team, requested: requests.memory=1Gi");
  const quota = (hard, spec = {}) => [
    {
      metadata: { name: "team", namespace: "data" },
      spec,
      status: { hard: { "requests.memory": hard }, used: { "requests.memory": "4Gi" } },
    },
  ];
  const ofClass = (name) => ({
    scopeSelector: { matchExpressions: [{ scopeName: "PriorityClass", operator: "In", values: [name] }] },
  });
  const meshed = {
    containers: [...needing("1Gi").containers, { name: "proxy", resources: { requests: { memory: "1Gi" } } }],
  };
  const missing = refusing("Forbidden", "error looking up service account data/db");
  const withAccount = needing("1Gi", { serviceAccountName: "db" });

  test.each([
    [
      "a quota below the present use",
      { admit: over, ResourceQuota: quota("3584Mi") },
      /ResourceQuota team allows 3584Mi/,
    ],
    [
      "a quota that no smaller member fits",
      { admit: over, ResourceQuota: quota("3Gi") },
      /raised to at least 4.0 GiB, or stop pods that are not members\. If [^.]*`quota` to etcd:rollout.skipChecks$/,
    ],
    [
      "the same without a dry run",
      { forbidden: ["create pods"], ResourceQuota: quota("3584Mi") },
      /ResourceQuota team/,
    ],
    [
      "a scoped quota",
      { admit: over, ResourceQuota: quota("3Gi", { scopes: ["NotTerminating"] }) },
      /ResourceQuota team/,
    ],
    [
      "a quota that only the injected sidecar exceeds",
      { admit: over, pods: [pod("db-0", "a", meshed)], ResourceQuota: quota("3584Mi") },
      /it needs 2.0 GiB/,
    ],
    [
      "a policy in any words",
      { admit: refusing("Invalid", "the freeze lasts until Monday") },
      /until Monday.*add `admission`/,
    ],
    [
      "a policy against a later member",
      {
        stopped: [0, 1],
        admit: (given) => (given.spec.hostname === "db-1" ? refusing("Invalid", "not db-1")() : given),
      },
      /not db-1/,
    ],
    ["a webhook that is down", { admit: refusing("Other", "failed calling webhook", 500) }, /failed calling webhook/],
    [
      "a deleted ServiceAccount",
      { admit: missing, pods: [pod("db-0", "a", withAccount)], next: withAccount },
      /Create it again/,
    ],
    [
      "a new ServiceAccount that has not come by the stop",
      { admit: missing, next: withAccount, isPreview: false },
      /service account/,
    ],
  ])("refuses with %s", async (_, given, text) => {
    expect((await ask(given)).refusal).toMatch(text);
  });

  test.each([
    ["a quota that is exactly full", { admit: over, ResourceQuota: quota("4Gi") }],
    [
      "an exceeded quota that smaller members fit",
      { admit: over, ResourceQuota: quota("3584Mi"), next: needing("512Mi") },
    ],
    ["an exceeded quota of other pods", { ResourceQuota: quota("1Gi", ofClass("batch")) }],
    ["a ServiceAccount that the program may create", { admit: missing, next: withAccount }],
    ["a pod that is admitted, but whose name is taken", { admit: refusing("Conflict", "already exists", 409) }],
    [
      "a policy that gives each ordinal its zone",
      {
        stopped: [0, 1, 2],
        next: needing("3Gi"),
        admit: ({ metadata, spec }) => ({
          metadata,
          spec: { ...spec, nodeSelector: { [ZONE]: `zone-${"abc"[metadata.labels["apps.kubernetes.io/pod-index"]]}` } },
        }),
      },
    ],
    ["a webhook without dry runs", { admit: refusing("Invalid", 'admission webhook "x" does not support dry run') }],
  ])("does not with %s", async (_, given) => {
    expect(await ask(given)).toMatchObject(fine);
  });

  test.each([
    [{ forbidden: ["create pods"] }, "create pods"],
    [{ admit: over, forbidden: ["list resourcequotas"] }, "list resourcequotas"],
  ])("warns if it cannot tell: %j", async (given, right) => {
    expect(await ask(given)).toMatchObject({ refusal: "", warnings: [expect.stringContaining(`may not ${right}`)] });
  });
});

describe("the eviction", () => {
  const budget = (name, selector = { matchLabels: labels }, status = {}) => ({
    metadata: { name },
    spec: { selector },
    status,
  });

  test.each([
    [
      "a second budget",
      { PodDisruptionBudget: [budget("db"), budget("platform", {})] },
      /db and platform select.*kubectl -n data delete pdb platform/,
    ],
    [
      "a budget that needs all",
      { PodDisruptionBudget: [budget("db", {}, { desiredHealthy: 3, expectedPods: 3 })] },
      /needs all 3.*--refresh/,
    ],
    [
      "a second budget that selects only a later member",
      {
        pods: [
          pod("db-0", "a"),
          { ...pod("db-1", "b"), metadata: { name: "db-1", labels: { ...labels, pinned: "yes" } } },
        ],
        stopped: [0, 1],
        PodDisruptionBudget: [budget("db"), budget("pinned", { matchLabels: { pinned: "yes" } })],
      },
      /db and pinned select db-1.*delete pdb pinned/,
    ],
    [
      "a budget that needs more pods than it selects",
      { PodDisruptionBudget: [budget("strict", {}, { desiredHealthy: 4, expectedPods: 5, disruptionsAllowed: 0 })] },
      /strict needs 4 healthy pods and selects 3/,
    ],
    ["a policy", { evict: refusing("Forbidden", "no evictions on Fridays") }, /evict db-0: no evictions on Fridays/],
  ])("is refused by %s", async (_, given, text) => {
    expect((await ask(given)).refusal).toMatch(text);
  });

  test.each([
    [
      "a budget of other pods",
      { PodDisruptionBudget: [budget("db"), budget("web", { matchLabels: { app: "web" } }), budget("none", null)] },
    ],
    [
      "a budget that is used up while a member has no pod",
      {
        pods: [pod("db-0", "a"), pod("db-1", "b")],
        PodDisruptionBudget: [budget("platform", {}, { desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 0 })],
      },
    ],
    ["budgets, in a restore", { PodDisruptionBudget: [budget("db"), budget("platform")], stop: { isEvicted: false } }],
  ])("is not by %s", async (_, given) => {
    expect(await ask(given)).toMatchObject(fine);
  });
});

test.each([
  ["nodes", { nodes: [node("a", cordoned)] }, [expect.stringMatching(/has `nodes`.*is cordoned/)]],
  [
    "admission",
    { admit: refusing("Forbidden", "only controllers") },
    [expect.stringMatching(/has `admission`.*only controllers/)],
  ],
  ["nodes", { forbidden: ["list nodes"] }, []],
  ["admission", { forbidden: ["create pods"] }, []],
])("skipping %s makes a warning of a refusal, and silences a doubt (%#)", async (name, given, warnings) => {
  expect(await ask({ ...given, config: { rollout: { skipChecks: [name] } } })).toMatchObject({ refusal: "", warnings });
});
