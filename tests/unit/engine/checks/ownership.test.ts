import { assertOwnNamespace, claimCluster } from "../../../../engine/checks";
import { checkOwnership } from "../../../../engine/checks/ownership";
import { Refusal } from "../../../../engine/cluster";
import { OWNER, plainSpec, Scenario } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";

const ID = "7d5f3c0e-0000-4000-8000-000000000001";
const OTHER_ID = "7d5f3c0e-0000-4000-8000-000000000002";
const spec = plainSpec(3);

/** A running cluster whose workload has this owner annotation. */
async function ownedBy(owner: string | undefined) {
  const scenario = await Scenario.settled(spec);
  const live = await scenario.faults.run((ports) => ports.kube.workload(spec));
  const { "pulumi-etcd/owner": _, ...others } = live!.annotations;
  return { scenario, live: { ...live!, annotations: { ...others, ...(owner && { "pulumi-etcd/owner": owner }) } } };
}

type OwnerClaim = Parameters<typeof checkOwnership>[1];

test.each<[string, string, OwnerClaim, boolean]>([
  ["our id, after stack and project were renamed", `acme/shop/pets ${ID}`, { owner: `acme/zoo/cats ${ID}` }, true],
  [
    "a stack of the same name with another state",
    `acme/shop/pets ${OTHER_ID}`,
    { owner: `acme/shop/pets ${ID}` },
    false,
  ],
  ["a name without id, of the same stack", "acme/shop/pets", { owner: `acme/shop/pets ${ID}` }, true],
  ["a name without id, of another stack", "acme/shop/cats", { owner: `acme/shop/pets ${ID}` }, false],
  [
    "a name without id, of this stack before it was renamed",
    "acme/shop/cats",
    { owner: `acme/shop/pets ${ID}`, previousOwner: "acme/shop/cats" },
    true,
  ],
  [
    "an owner whose id is in `adopt`",
    `acme/shop/cats ${OTHER_ID}`,
    { owner: `acme/shop/pets ${ID}`, adopt: OTHER_ID },
    true,
  ],
  [
    "an owner whose whole text is in `adopt`",
    "acme/shop/cats",
    { owner: `acme/shop/pets ${ID}`, adopt: "acme/shop/cats" },
    true,
  ],
  ["another owner than that in `adopt`", "acme/shop/cats", { owner: `acme/shop/pets ${ID}`, adopt: OTHER_ID }, false],
])("the owner annotation has %s", async (_, live, claim, ours) => {
  const found = checkOwnership(spec, claim, (await ownedBy(live)).live);
  expect(found.map(({ path }) => path)).toEqual(ours ? [] : ["etcd:name"]);
});

test("the refusal names the owner, and says how to take the cluster over", async () => {
  const { live } = await ownedBy(`acme/shop/pets ${OTHER_ID}`);
  const [problem] = checkOwnership(spec, { owner: `acme/shop/pets ${ID}` }, live);
  expect(problem?.rule).toContain(`belongs to acme/shop/pets ${OTHER_ID}, a stack of the same name with another state`);
  expect(problem?.fix).toContain(`set etcd:adopt to "${OTHER_ID}"`);
});

describe("before an update does anything else", () => {
  const claim = { owner: `acme/shop/pets ${ID}` };

  test("another stack's cluster is refused, unless the user takes it over, which is a step", async () => {
    const { scenario } = await ownedBy(undefined);
    await scenario.faults.run(async (ports) => {
      await expect(claimCluster(ports, spec, claim)).rejects.toThrow(Refusal);
      const step = await claimCluster(ports, spec, { ...claim, adopt: OWNER });
      expect(step).toBe(`adopt StatefulSet data/db from ${OWNER}`);
    });
  });

  test("a cluster that is being deleted has no owner any more", async () => {
    const { scenario, live } = await ownedBy(`stack ${OTHER_ID}`);
    const metadata = { ...live.object.metadata, deletionTimestamp: "2030-01-01T00:00:00Z" };
    const deleted = { ...live, object: { ...live.object, metadata } };
    await scenario.faults.run(async (ports) => {
      const found = (workload: typeof live) => ({
        ...ports,
        kube: override(ports.kube, { workload: async () => workload }),
      });
      await expect(claimCluster(found(live), spec, claim)).rejects.toThrow(Refusal);
      expect(await claimCluster(found(deleted), spec, claim)).toBeUndefined();
    });
  });

  test("a cluster that does not exist yet has no owner", async () => {
    const scenario = new Scenario(spec);
    expect(await scenario.faults.run((ports) => claimCluster(ports, spec, claim))).toBeUndefined();
  });

  const namespace = (labels?: Record<string, string>) => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: "data", ...(labels && { labels }) },
  });
  const OURS = { "app.kubernetes.io/managed-by": "pulumi-etcd", "app.kubernetes.io/instance": "db" };

  test.each<[string, ReturnType<typeof namespace> | undefined, boolean]>([
    ["does not exist", undefined, true],
    ["an earlier stack of this cluster created", namespace(OURS), true],
    ["somebody else created", namespace(), false],
    ["belongs to another cluster", namespace({ ...OURS, "app.kubernetes.io/instance": "other" }), false],
  ])("with createNamespace, a namespace that %s", async (_, live, accepted) => {
    const scenario = new Scenario(spec);
    await scenario.faults.run(async (ports) => {
      const kube = override(ports.kube, { get: async () => live });
      const demanded = assertOwnNamespace({ ...ports, kube }, spec);
      if (accepted) await demanded;
      else await expect(demanded).rejects.toThrow(/etcd:createNamespace = true: the namespace data already exists/);
    });
  });
});
