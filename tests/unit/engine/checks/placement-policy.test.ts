import { missingPrerequisites } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { preview } from "../../../simulation/world/program";

const domain = (replicas: string, ...values: string[]) => ({ replicas, values });
const rule = (domains: object[], whenUnsatisfiable = "DoNotSchedule") => ({
  affinity: { nodeAffinity: [{ topologyKey: "zone", whenUnsatisfiable, weight: 50, domains }] },
});
const eachZone = ["a", "b", "c"].map((zone) => domain("1", zone));

const POLICIES = {
  default: { zoneSpreadConstraint: { maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway" } },
  "zone-a": rule([domain("", "a")]),
  "zone-b": rule([domain("", "b")]),
  "a-or-b": rule([domain("", "a", "b")]),
  "rather-a": rule([domain("", "a")], "ScheduleAnyway"),
  "three-in-a": rule([domain("3", "a")]),
  "each-zone": rule(eachZone),
  "rather-each": rule(eachZone, "ScheduleAnyway"),
  computed: rule([domain("obj.spec.replicas/2+1", "a"), domain("", "b")]),
};

const under = (podPlacementPolicy: string, more = {}) =>
  plainSpec(3, { workload: { kind: "PetSet", podPlacementPolicy }, ...more });
const restart = { rollout: { restart: "1" } };
const restore = { backup: { schedule: "@daily", restore: { snapshot: "db-20260101T000000Z.db" } } };

const inZone = (zone: string) => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: [zone] }] }],
    },
  },
});

/** `zones`: a letter for each member whose pod the controller has confined to a zone. */
async function withPolicies(from, zones: string, act) {
  const scenario = from ? await Scenario.settled(from) : new Scenario(under("default"));
  scenario.world.served.add("apps.k8s.appscode.com/v1 PlacementPolicy");
  const placed = (pod, index: number) =>
    zones[index] ? { ...pod, spec: { ...pod.spec, affinity: inZone(zones[index]) } } : pod;
  return scenario.faults.run((ports) => {
    const kube = override(ports.kube, {
      get: async (version, kind, namespace, name) =>
        kind === "PlacementPolicy"
          ? POLICIES[name] && { spec: POLICIES[name] }
          : ports.kube.get(version, kind, namespace, name),
      list: async (...args) =>
        (await ports.kube.list(...args)).map((each, index) => (args[1] === "Pod" ? placed(each, index) : each)),
    });
    return act({ ...ports, kube }, scenario);
  });
}

function warnings(from, zones: string, to, forbidden?: string): Promise<string[]> {
  return withPolicies(from, zones, async (ports, { state, world }) => {
    world.forbidden.add("list nodes").add(forbidden);
    return (await preview(ports, to, state)).warnings.filter((each) => each.includes("podPlacementPolicy"));
  });
}

test.each([
  ["a new cluster with a misspelt policy", undefined, "", under("typo"), "no such PlacementPolicy"],
  ["a change to a misspelt policy", under("default"), "", under("typo"), "no such PlacementPolicy"],
  ["a restart after the policy was deleted", under("gone"), "", under("gone", restart), "no such PlacementPolicy"],
  [
    "a replacement after that",
    under("gone"),
    "",
    under("gone", { rollout: { replace: "db-1" } }),
    "no such PlacementPolicy",
  ],
  [
    "adding TLS after that",
    under("gone"),
    "",
    tlsSpec(3, { workload: under("gone").workload }),
    "no such PlacementPolicy",
  ],
  [
    "a replacement before the policy changes",
    under("gone"),
    "",
    under("default", { rollout: { replace: "db-1" } }),
    "in the next",
  ],
  ["a first required rule", under("default"), "", under("zone-a"), "crashes"],
  ["a first preferred rule", under("default"), "", under("rather-a"), "crashes"],
  ["a restart after a rule was added to the policy", under("zone-a"), "", under("zone-a", restart), "crashes"],
  ["another zone", under("zone-a"), "aaa", under("zone-b"), "stays Pending"],
  ["a new cluster with several domains", undefined, "", under("each-zone"), "several domains"],
  ["a new cluster with computed domains", undefined, "", under("computed"), "several domains"],
  ["a restart out of an overfull domain", under("each-zone"), "aaa", under("each-zone", restart), "several domains"],
  [
    "more members than places",
    under("three-in-a"),
    "aaa",
    under("three-in-a", { replicas: 5 }),
    "allows only 3 of the 5",
  ],
  ["a restore whose Jobs may run anywhere", under("zone-a"), "aaa", under("zone-a", restore), "first volume"],
])("%s is refused", (_, from, zones, to, says) =>
  expect(warnings(from, zones, to)).rejects.toThrow(new RegExp(`^etcd:workload.podPlacementPolicy = ".*${says}`)),
);

test.each([
  ["no change after the policy was deleted", under("gone"), "", under("gone"), "no such PlacementPolicy"],
  ["no change after a rule was added", under("zone-a"), "", under("zone-a"), "crashes"],
  ["no change in an overfull domain", under("each-zone"), "aaa", under("each-zone"), "several domains"],
  [
    "a restart of members that fit their domains",
    under("each-zone"),
    "abc",
    under("each-zone", restart),
    "several domains",
  ],
  ["a new cluster that only prefers domains", undefined, "", under("rather-each"), "several domains"],
])("%s goes ahead with a warning", async (_, from, zones, to, says) => {
  expect(await warnings(from, zones, to)).toEqual([expect.stringContaining(says)]);
});

test.each([
  ["a new cluster in one zone", undefined, "", under("zone-a")],
  ["a restart there", under("zone-a"), "aaa", under("zone-a", restart)],
  ["a wider rule", under("zone-a"), "aaa", under("a-or-b")],
  ["a restart that leaves a harmful policy", under("each-zone"), "aaa", under("default", restart)],
  [
    "a restore with a node selector",
    under("zone-a"),
    "aaa",
    under("zone-a", { ...restore, pod: { nodeSelector: { zone: "a" } } }),
  ],
  [
    "a restore with an affinity",
    under("zone-a"),
    "aaa",
    under("zone-a", { ...restore, pod: { affinity: inZone("a") } }),
  ],
])("%s is accepted", async (_, from, zones, to) => {
  expect(await warnings(from, zones, to)).toEqual([]);
});

test("a user who may not read policies is warned if the policy matters, and never refused", async () => {
  const found = (to) => warnings(under("default"), "", to, "get placementpolicies");
  expect(await found(under("default"))).toEqual([]);
  for (const to of [under("default", restart), under("zone-a")])
    expect(await found(to)).toEqual([expect.stringContaining("may not get placementpolicies")]);
});

test("a program may create a new policy itself, but no update waits for one that the cluster already names", async () => {
  const missing = (from) => withPolicies(from, "", (ports) => missingPrerequisites(new Cluster(ports, under("ours"))));
  expect(await missing(undefined)).toMatchObject([{ rule: "PlacementPolicy ours does not exist" }]);
  expect(await missing(under("ours"))).toEqual([]);
});

test.each([
  ["a new cluster", undefined, "typo", {}],
  ["a replacement under the former policy", under("gone"), "default", { replace: "db-1" }],
])("the refusal of %s names the value that makes it a warning", async (_, from, policy, rollout) => {
  await expect(warnings(from, "", under(policy, { rollout }))).rejects.toThrow("add `placementPolicy` to");
  const skipping = under(policy, { rollout: { ...rollout, skipChecks: ["placementPolicy"] } });
  expect(await warnings(from, "", skipping)).toEqual([expect.stringContaining("no such PlacementPolicy")]);
});
