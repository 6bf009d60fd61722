import { killEverywhere, plainSpec, Scenario } from "../../../../simulation/world";
import { preview } from "../../../../simulation/world/program";

const above = (freePercent = 50, more = {}, rest = {}) =>
  plainSpec(3, { maintenance: { defragmentAbove: { freePercent, ...more } }, ...rest });

/** Every database has so many mebibytes, and so many of them are free. The quota is 2 GiB. */
async function loose(size: number, free: number, spec = above()): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  scenario.world.databases.write(size - 1);
  scenario.world.databases.compact(BigInt(free));
  return scenario;
}

const defragmented = (steps: string[]) => steps.flatMap((step) => /defragment (db-\d)/.exec(step)?.[1] ?? []).sort();

test("an update of an unchanged config defragments, once, and keeps the history", async () => {
  const scenario = await loose(1000, 600);
  const { planned, recorded, preview: shown } = await scenario.once(above());
  expect(recorded).toEqual(planned);
  expect(defragmented(recorded)).toEqual(["db-0", "db-1", "db-2"]);
  expect(recorded.at(-2)).toMatch(/move leadership/);
  expect(shown.notes.join("\n")).toContain(
    "more than 50 % is free (etcd:maintenance.defragmentAbove): db-0 600 MiB of 1000 MiB, db-1",
  );
  expect(scenario.state.dynamic.outputs("rollout")!.operation).toBe("defragment");
  expect(scenario.world.databases.compacted).toBe(600n);
  expect((await scenario.once(above())).preview.changed).toEqual([]);
  scenario.verify();
});

test.each([
  ["exactly the share", 1000, 500, above(), 0],
  ["just more than the share", 1000, 501, above(), 3],
  ["less than the default size", 99, 90, above(), 0],
  ["exactly the default size", 100, 90, above(), 3],
  ["less than its own size", 1000, 900, above(50, { minSize: "1Gi" }), 0],
  ["a smaller size of its own", 20, 15, above(50, { minSize: "10Mi" }), 3],
])("%s", async (_, size, free, spec, expected) => {
  const scenario = await loose(size, free, spec);
  expect(defragmented((await scenario.once(spec)).recorded)).toHaveLength(expected);
});

test("while a member is down it waits, and refuses nothing", async () => {
  const scenario = await loose(1000, 600);
  Object.assign(scenario.world.pods[1]!, { ready: false, readyFrom: Number.POSITIVE_INFINITY });
  const { planned } = await scenario.faults.run((ports) => preview(ports, above(), scenario.state));
  expect(planned).toEqual([]);
});

test("an update that replaces a member leaves it to the next one", async () => {
  const scenario = await loose(1000, 600);
  const spec = above(50, {}, { rollout: { replace: "db-1" } });
  const first = await scenario.once(spec);
  expect([first.planned, first.recorded].map(defragmented)).toEqual([[], []]);
  // The new member's file has no free space.
  expect(defragmented((await scenario.once(spec)).recorded)).toEqual(["db-0", "db-2"]);
});

test("with a new token, every member is defragmented once", async () => {
  const scenario = await loose(1500, 800);
  const spec = plainSpec(3, { maintenance: { defragment: "1", defragmentAbove: { freePercent: 50 } } });
  expect(defragmented((await scenario.once(spec)).recorded)).toHaveLength(3);
});

test("the alarm NOSPACE is disarmed if that makes room, wherever the update is killed", async () => {
  await killEverywhere(async (kill) => {
    const scenario = await loose(3000, 2000);
    scenario.disturb([kill]);
    await scenario.once(above()).catch(() => scenario.once(above()));
    expect(scenario.world.databases.alarms.size).toBe(0);
    expect(scenario.invariants.defragmentations.length).toBeLessThanOrEqual(4);
    scenario.verify();
    return scenario;
  });
}, 120_000);

test("the alarm stays if the databases would be full again at once", async () => {
  const scenario = await loose(3000, 1000, above(30));
  const { planned } = await scenario.faults.run((ports) => preview(ports, above(30), scenario.state));
  expect(defragmented(planned)).toHaveLength(3);
  expect(planned.join()).not.toContain("disarm");
});

test.each([
  [50, /defragmentAbove = 50: .*freePercent/s],
  [{ freePercent: 50, minSize: "10MB" }, /minSize = "10MB".*`100Mi`/],
  [{ freePercent: 0.5 }, /freePercent = 0.5/],
  [{ freePercent: 5 }, /must be from 10 to 99/],
  [{ minSize: "1Gi" }, /freePercent.*is required/],
  [{ freePercent: 50, minSize: 100 }, /minSize = .*of at least 1Mi/],
])("%j is refused", (defragmentAbove, message) => {
  expect(() => plainSpec(3, { maintenance: { defragmentAbove } })).toThrow(message);
});

test("a percent sign is accepted, and an empty map turns it off", () => {
  expect(above("50%")).toEqual(above(50));
  expect(plainSpec(3, { maintenance: { defragmentAbove: {} } })).toEqual(plainSpec());
});

test("the key without --path gets that advice", () => {
  expect(() => plainSpec(3, { "maintenance.defragmentAbove.freePercent": "50" })).toThrow("pulumi config set --path");
});

test("NOSPACE ends although less than the share is free", async () => {
  const scenario = await loose(2048, 600);
  expect([...scenario.world.databases.alarms]).toEqual(["NOSPACE"]);
  const { planned, recorded } = await scenario.once(above());
  expect(recorded).toEqual(planned);
  expect([...scenario.world.databases.alarms]).toEqual([]);
});
