import type { Ports } from "../../../../engine/ports";
import { previewRollout, runRollout } from "../../../../engine/update";
import { OWNER, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";

const spec = tlsSpec(3);
const again = tlsSpec(3, { rollout: { restart: "again" } });
const START = Date.parse("2026-01-01T00:00:00Z");

/** The workload while its pods are being deleted. After `goneAfterMs` it does not exist. */
function deleted(scenario: Scenario, goneAfterMs: number): (ports: Ports) => Ports {
  const since = scenario.world.now();
  return (ports) => ({
    ...ports,
    kube: override(ports.kube, {
      // The volumes were deleted, too.
      get: async (...what) => (what[1] === "PersistentVolumeClaim" ? undefined : ports.kube.get(...what)),
      workload: async (of) => {
        const live = await ports.kube.workload(of);
        if (!live || scenario.world.now() - since >= goneAfterMs) return undefined;
        const metadata = { ...live.object.metadata, deletionTimestamp: new Date(START).toISOString() };
        return { ...live, object: { ...live.object, metadata } };
      },
    }),
  });
}

describe("a workload that is being deleted", () => {
  test("is awaited by a preview: right after `pulumi destroy`, the preview shows a new cluster", async () => {
    const scenario = await Scenario.settled(spec);
    const without = deleted(scenario, 20_000);
    const preview = await scenario.faults.run((ports) => previewRollout(without(ports), { spec: again, owner: OWNER }));
    expect(preview).toMatchObject({ operation: "create", plan: [] });
  });

  test("is awaited by an update, which restarts no member", async () => {
    const scenario = await Scenario.settled(spec);
    const without = deleted(scenario, 20_000);
    const before = scenario.world.workload?.applied;
    const outcome = await scenario.faults.run((ports) => runRollout(without(ports), { spec: again, owner: OWNER }));
    expect(outcome.restarts).toEqual([]);
    expect(scenario.world.workload?.applied).toBe(before);
  });

  test.each([previewRollout, runRollout])("but never disappears is refused with the reason: %p", async (update) => {
    const scenario = await Scenario.settled(spec);
    const without = deleted(scenario, Number.POSITIVE_INFINITY);
    const refused = scenario.faults.run<unknown>((ports) =>
      update(without(ports), { spec: again, owner: OWNER }, spec),
    );
    await expect(refused).rejects.toThrow(/StatefulSet data\/db is being deleted by somebody else.*finalizers/s);
  });
});
