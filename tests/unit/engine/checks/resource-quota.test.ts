import { describeProblem, parseSpec } from "../../../../config";
import { quotaSumProblems } from "../../../../engine/checks/resource-quota";

const podWith = (cpu: string, more = {}) => ({
  containers: [{ resources: { requests: { cpu }, limits: { memory: "1Gi" } } }],
  ...more,
});

/** `running`: members that have a pod with 100m and a volume. */
async function said({ hard, used = {}, running = 0, config = {}, pod = podWith("100m"), scopes = [] as string[] }) {
  const { spec } = parseSpec({ name: "db", ...config });
  const quota = { metadata: { name: "team" }, spec: { scopes }, status: { hard, used } };
  const cluster = {
    spec,
    ports: { kube: { missingPermissions: async () => [], list: async () => [quota] } },
    allPods: async () => Array.from({ length: running }, (_, ordinal) => ({ ordinal })),
    get: async (_, __, name) => (Number(name.at(-1)) < running ? { spec: podWith("100m") } : undefined),
  };
  return (await quotaSumProblems(cluster as never, pod)).map(describeProblem).join("\n");
}

const three = { running: 3, used: { cpu: "300m", pods: "3" } };
const init = (restartPolicy?: string) => ({
  initContainers: [{ restartPolicy, resources: { requests: { cpu: "100m" } } }],
});

test.each([
  [
    { hard: { "requests.cpu": "200m" } },
    "3 members and the volumes need 0.3 more of requests.cpu, and ResourceQuota team has 0.2 left",
  ],
  [{ hard: { memory: "2Gi" } }, "need 3.0 GiB more of memory"],
  [
    { ...three, hard: { pods: "4" }, config: { replicas: 5 } },
    "need 2 more of pods, and ResourceQuota team has 1 left",
  ],
  [{ ...three, hard: { cpu: "500m" }, pod: podWith("200m") }, "need 0.3 more of cpu"],
  [{ hard: { cpu: "300m" }, pod: podWith("100m", init("Always")) }, "need 0.6 more"],
  [
    { hard: { "requests.storage": "30Gi" }, config: { backup: { schedule: "@daily" } } },
    "need 40 GiB more of requests.storage",
  ],
  [{ hard: { persistentvolumeclaims: "2" } }, "need 3 more"],
])("refused: %j", async (state, text) => {
  expect(await said(state)).toContain(text);
});

test.each([
  { hard: { cpu: "300m", "limits.memory": "3Gi", pods: "3", services: "0" } },
  { hard: { cpu: "300m" }, pod: podWith("100m", init()) },
  { ...three, hard: { cpu: "300m", pods: "3", persistentvolumeclaims: "0" } },
  { hard: { pods: "0" }, scopes: ["BestEffort"] },
])("fits: %j", async (state) => {
  expect(await said(state)).toBe("");
});

test("a new volume for snapshots counts although no member gets a new pod", async () => {
  const state = { ...three, hard: { "requests.storage": "8Gi", cpu: "0" }, config: { backup: { schedule: "@daily" } } };
  expect(await said({ ...state, pod: null })).toMatch(
    /^[^\n]*need 16 GiB more of requests.storage.*backup.volume.size[^\n]*$/,
  );
});

test("a container without resources, and a quota without a status yet, need nothing", async () => {
  const pod = { containers: [{}, { resources: {} }] };
  expect(await said({ hard: { cpu: "0", "limits.memory": "0" }, pod })).toBe("");
  expect(await said({ hard: undefined, pod: {} })).toBe("");
  expect(await said({ hard: { cpu: "0" }, pod: {} })).toBe("");
});
