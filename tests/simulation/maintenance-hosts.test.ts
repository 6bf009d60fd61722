import "./world/hosts/commands";
import "./world/quick";
import type { HostFault } from "./world/hosts/faults";
import { HostsScenario } from "./world/hosts/scenario";
import { killEverywhere, QUICK_STRIDE } from "./world/killed";

/** Defragments three members on hosts, with these faults. */
async function defragment(faults: HostFault[], isFull: boolean): Promise<HostsScenario> {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until({ ca: "a" });
  scenario.world.databases.write(isFull ? 3000 : 1500);
  scenario.disturb(faults);
  const goal = { ca: "a", defragment: "1" };
  await scenario.until(goal);
  await scenario.checkQuiet(goal);
  scenario.verify();
  return scenario;
}

test.each([false, true])("each member is defragmented once, and none is restarted; full: %s", async (isFull) => {
  const { invariants, updates, world } = await defragment([], isFull);
  expect([...invariants.defragmentations].sort()).toEqual(["db-0", "db-1", "db-2"]);
  expect(invariants.evictions).toEqual([]);
  expect(updates).toBe(1);
  expect(world.databases.alarms.size).toBe(0);
});

test("killed at every step, it goes on with the next member", async () => {
  await killEverywhere(async (kill) => {
    const scenario = await defragment([kill], true);
    // At most the member whose turn it was is defragmented again.
    expect(scenario.invariants.defragmentations.length).toBeLessThanOrEqual(4);
    expect(kill.change).toBeLessThan(200);
    return scenario;
  }, QUICK_STRIDE);
}, 600_000);

test("a value that a reverted commit brings back defragments nobody", async () => {
  const scenario = await defragment([], false);
  for (const value of ["2", "1"]) await scenario.until({ ca: "a", defragment: value });
  expect(scenario.invariants.defragmentations).toHaveLength(6);
  scenario.verify();
});
