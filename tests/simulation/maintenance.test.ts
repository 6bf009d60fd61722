import "./world/quick";
import * as fc from "fast-check";
import { durations, killEverywhere, type MaintenanceSchedule, maintain, maintenanceSchedule } from "./world";
import { searchParameters } from "./world/search";

const numRuns = 5;

test.each([1, 2, 3, 5])("%i members: each is defragmented once, the leader last", async (replicas) => {
  const once = async (full: boolean, shares: number[]) => {
    const scenario = await maintain({ replicas, specs: "tls", full, durations: shares, faults: [] });
    scenario.verify();
    const { defragmentations, moves, evictions } = scenario.invariants;
    expect([...defragmentations].sort()).toEqual(Array.from({ length: replicas }, (_, ordinal) => `db-${ordinal}`));
    expect(moves.map(({ from }) => from)).toEqual(replicas > 1 ? defragmentations.slice(-1) : []);
    expect(evictions).toEqual([]);
    expect(scenario.updates).toBe(1);
  };
  await fc.assert(fc.property(fc.boolean(), durations, once), { numRuns });
});

describe("killed at every step", () => {
  const changesOf = (schedule: Omit<MaintenanceSchedule, "faults">) =>
    killEverywhere(async (kill) => {
      const scenario = await maintain({ ...schedule, faults: [kill] });
      scenario.verify();
      // At most the member whose turn it was is defragmented again.
      expect(scenario.invariants.defragmentations.length).toBeLessThanOrEqual(schedule.replicas + 1);
      return scenario;
    });

  test.each([
    [1, false, 2],
    [3, false, 5],
    [3, true, 6],
  ])(
    "%i members, full: %s",
    async (replicas, full, steps) => {
      const schedule = { replicas, specs: "tls" as const, full, budget: true, durations: [20] };
      expect(await changesOf(schedule)).toBeGreaterThanOrEqual(steps);
      if (!full) expect(await changesOf({ ...schedule, revert: true })).toBeGreaterThanOrEqual(steps);
    },
    600_000,
  );
});

test("whatever goes wrong, every member is defragmented, and no other one is away meanwhile", async () => {
  const property = fc.property(maintenanceSchedule, async (drawn) => (await maintain(drawn)).verify());
  await fc.assert(property, searchParameters(100));
}, 3_600_000);
