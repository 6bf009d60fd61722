import { parseSpec } from "../../../../config";
import { deniedConnections } from "../../../../engine/checks";
import { Failure } from "../../../../engine/ports";
import { renderNetworkPolicy } from "../../../../manifests";

const policy = (name, spec) => ({ kind: "NetworkPolicy", metadata: { name }, spec: { podSelector: {}, ...spec } });
const DENY = policy("deny-all", { policyTypes: ["Ingress", "Egress"] });
const allowing = (egress, ingress = [{}]) => policy("allow", { policyTypes: ["Ingress", "Egress"], egress, ingress });
const inBucket = { backup: { schedule: "@daily", s3: { bucket: "etcd" } } };
const specOf = (config) => parseSpec(config).spec;

async function denied(config, ...policies) {
  const [line] = await deniedConnections({ spec: specOf(config), ports: { kube: { list: async () => policies } } });
  return line?.match(/denies connections (.*?)\. /)[1].split(", ");
}

const MEMBERS = ["from members to DNS", "between members"];
const JOBS = ["from Jobs to DNS", "from Jobs to members", "from Jobs to the storage of snapshots"];
const DNS = { ports: [{ port: 53, protocol: "UDP" }] };

test.each([
  ["no policy", {}, [], undefined],
  ["everything denied", inBucket, [DENY], [...MEMBERS, ...JOBS]],
  ["the same with one member", { replicas: 1 }, [DENY], ["from members to DNS"]],
  ["the same with networkPolicy alone", { networkPolicy: {} }, [DENY], MEMBERS],
  ["the same with egress", { ...inBucket, networkPolicy: { egress: {} } }, [DENY], undefined],
  ["an empty list of storages", { ...inBucket, networkPolicy: { egress: { storage: [] } } }, [DENY], JOBS.slice(2)],
  ["only ingress denied", {}, [policy("deny", {})], ["between members"]],
  ["the same with networkPolicy", { ...inBucket, networkPolicy: {} }, [policy("deny", {})], undefined],
  ["a policy for other pods", {}, [policy("web", { podSelector: { matchLabels: { app: "web" } } })], undefined],
  [
    "the same for a label of the config",
    { pod: { labels: { app: "web" } } },
    [policy("web", { podSelector: { matchLabels: { app: "web" } } })],
    ["between members"],
  ],
  ["DNS allowed by another policy", {}, [DENY, allowing([DNS])], ["between members"]],
  ["DNS and the namespace allowed", {}, [DENY, allowing([DNS, { to: [{ podSelector: {} }] }])], undefined],
  ["a range of ports", {}, [DENY, allowing([DNS, { ports: [{ port: 2379, endPort: 2381 }] }])], undefined],
  ["named ports", {}, [DENY, allowing([{ ports: [{ port: "dns" }, { port: "peer" }] }])], undefined],
])("%s", async (_, config, policies, expected) => {
  expect(await denied(config, ...policies)).toEqual(expected);
});

test("the cluster's own policies count as the update leaves them", async () => {
  const own = renderNetworkPolicy(specOf({ networkPolicy: { egress: {} } }));
  expect(await denied({ networkPolicy: {} }, DENY, ...own)).toEqual(MEMBERS);
});

test("an account that may not list policies gets no warning", async () => {
  const list = () => Promise.reject(new Failure("forbidden", "no"));
  expect(await deniedConnections({ spec: specOf({}), ports: { kube: { list } } })).toEqual([]);
});

test("only `egress` limits outgoing connections, and Jobs reach beyond the cluster only for a storage", () => {
  const rules = (config) =>
    Object.fromEntries(renderNetworkPolicy(specOf(config)).map(({ metadata, spec }) => [metadata.name, spec.egress]));
  expect(rules({ ...inBucket, networkPolicy: {} })).toEqual({ etcd: undefined });
  const networkPolicy = { egress: {} };
  expect(rules({ ...inBucket, networkPolicy })["etcd-jobs-egress"]).toContainEqual({});
  expect(rules({ backup: { schedule: "@daily" }, networkPolicy })["etcd-jobs-egress"]).not.toContainEqual({});
  expect(rules({ ...inBucket, networkPolicy })["etcd-egress"]).not.toContainEqual({});
});
