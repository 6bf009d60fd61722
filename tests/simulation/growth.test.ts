import "./world/quick";
import type { EtcdSpec } from "../../config";
import { Cluster, observe } from "../../engine/cluster";
import { Failure } from "../../engine/ports";
import { EngineKilled, type Fault, killEverywhere, ownCaSpec, plainSpec, Scenario, tlsSpec } from "./world";
import { QUICK_STRIDE } from "./world/killed";
import { override } from "./world/override";
import { searchVolumes } from "./world/search";

const withVolumes = (spec: EtcdSpec, size: string): EtcdSpec => ({ ...spec, storage: { ...spec.storage, size } });

describe("larger volumes, and nothing interferes", () => {
  test.each([
    ["without TLS", plainSpec],
    ["with TLS", tlsSpec],
    ["with a CA of its own", ownCaSpec],
  ])("%s: the volumes grow as the preview said, and no member restarts", async (_, specOf) => {
    const scenario = await Scenario.settled(specOf());
    const { evictions } = scenario.invariants;
    const before = evictions.length;
    const spec = withVolumes(specOf(), "16Gi");
    const { planned, recorded } = await scenario.once(spec);
    expect(planned).toEqual(["volumes: grow to 16Gi: db-0, db-1, db-2"]);
    expect(recorded).toEqual(planned);
    expect(evictions).toHaveLength(before);
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec);
    scenario.verify();
  });

  test("members that join later get large volumes at once", async () => {
    const scenario = await Scenario.settled(plainSpec());
    await scenario.once(withVolumes(plainSpec(), "16Gi"));
    const spec = withVolumes(plainSpec(5), "16Gi");
    const { planned, recorded } = await scenario.once(spec);
    expect(planned.at(-1)).toBe("grow: promote db-4 to a voter");
    expect(recorded).toEqual(planned);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test.each([false, true])(
    "a member that is replaced gets a large volume at once (contested: %s)",
    async (contested) => {
      const scenario = await Scenario.settled(plainSpec());
      const grown = withVolumes(plainSpec(), "16Gi");
      await scenario.once(grown);
      // The first claim is that of the probe.
      scenario.world.volumes.contested = [false, contested];
      const spec = { ...grown, rollout: { ...grown.rollout, replace: "db-1" } };
      const { planned, recorded } = await scenario.once(spec);
      expect(planned).toContain("replace: create a volume of 16Gi for db-1");
      expect([...new Set(recorded)]).toEqual(planned);
      scenario.checkReached(spec);
      scenario.verify();
    },
  );
});

/** A settled cluster, larger volumes and perhaps more members, and faults until both are there or reverted. */
async function grow(to: number, faults: Fault[], revert = false): Promise<Scenario> {
  const scenario = await Scenario.settled(tlsSpec());
  scenario.disturb(faults);
  // What has grown cannot become smaller: the size stays when the rest is reverted.
  const spec = withVolumes(tlsSpec(to), "16Gi");
  const back = { to: withVolumes(tlsSpec(), "16Gi"), wavering: true };
  const asked = await scenario.until(spec, revert ? back : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

test.each([3, 5])(
  "killed at every step, with %i members in the end",
  async (to) => {
    const steps = await killEverywhere(async (kill) => {
      const scenario = await grow(to, [kill]);
      scenario.verify();
      return scenario;
    }, QUICK_STRIDE);
    expect(steps).toBeGreaterThan(3);
  },
  600_000,
);

test("a new member without a vote does not count while no member answers", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const spec = withVolumes(tlsSpec(5), "16Gi");
  scenario.disturb([{ kind: "kill-before", at: "promote" }]);
  await expect(scenario.once(spec)).rejects.toThrow(EngineKilled);
  const { size } = await scenario.faults.run((ports) => {
    const etcd = override(ports.etcd, { memberList: () => Promise.reject(new Failure("no-answer", "no leader")) });
    return observe(new Cluster({ ...ports, etcd }, spec));
  });
  expect(size).toEqual({ members: 3, pods: 4 });
  await scenario.checkQuiet(await scenario.until(spec));
  scenario.verify();
});

test("whatever goes wrong, the volumes grow, and no write is lost", async () => {
  await searchVolumes(grow);
}, 3_600_000);
