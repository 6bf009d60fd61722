import { killEverywhere, plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";
import { preview } from "../../../../simulation/world/program";

const above = (freePercent = 50, more = {}, rest = {}) =>
  plainSpec(3, { maintenance: { defragmentAbove: { freePercent, ...more } }, ...rest });

/** Every database has so many mebibytes, and so many of them are free. The quota is 2 GiB. */
async function loose(size: number, free: number, spec = above()): Promise<Scenario> {
  const scenario = await compacted(size, free, spec);
  scenario.world.databases.commit();
  return scenario;
}

/** Like `loose`, but under NOSPACE, members do not report up to 1000 of the free mebibytes. */
async function compacted(size: number, free: number, spec = above()): Promise<Scenario> {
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

test.each([
  ["report", loose],
  ["do not report", compacted],
])(
  "the alarm NOSPACE is disarmed if members %s their free space, wherever the update is killed",
  async (_, fill) => {
    await killEverywhere(async (kill) => {
      const scenario = await fill(3000, 2000);
      scenario.disturb([kill]);
      await scenario.once(above()).catch(() => scenario.once(above()));
      expect(scenario.world.databases.alarms.size).toBe(0);
      expect(scenario.invariants.defragmentations.length).toBeLessThanOrEqual(4);
      scenario.verify();
      return scenario;
    });
  },
  120_000,
);

describe("under NOSPACE, members report that their data does not fit", () => {
  const planOf = (scenario: Scenario, spec) => scenario.faults.run((ports) => preview(ports, spec, scenario.state));

  test.each([
    ["nothing", 2048, 900],
    ["more than the share", 4000, 3100],
  ])("it fits, and they report %s as free: the alarm ends as the preview says", async (_, size, free) => {
    const scenario = await compacted(size, free);
    const { planned, recorded, preview: shown } = await scenario.once(above());
    expect([...scenario.world.databases.alarms]).toEqual([]);
    expect(recorded).toEqual(planned);
    expect(defragmented(recorded)).toEqual(["db-0", "db-1", "db-2"]);
    expect(shown.notes).toContainEqual(expect.stringMatching(/db-\d reports .* in use.*ETCD_DATABASE_FULL/));
    expect(scenario.state.dynamic.outputs("rollout")!.operation).toBe("defragment");
    expect(scenario.world.databases.compacted).toBe(BigInt(free));
    expect((await scenario.once(above())).preview.changed).toEqual([]);
    scenario.verify();
  });

  test("it fits, and the key is new", async () => {
    const scenario = await compacted(2048, 900, plainSpec());
    await scenario.once(above());
    expect([...scenario.world.databases.alarms]).toEqual([]);
  });

  test.each([
    ["above the quota", 100],
    ["just below the quota", 1000],
  ])("it is %s: each update tries one follower, keeps the alarm and says what to do", async (_, free) => {
    const scenario = await compacted(3000, free);
    const { world, invariants } = scenario;
    const { leader } = world.raft;
    for (const tries of [1, 2]) {
      await expect(scenario.once(above())).rejects.toThrow(
        /even after a defragmentation.*NOSPACE alarm stays.*etcd:maintenance.defragment .*etcd:settings.quota/,
      );
      expect(invariants.defragmentations).toHaveLength(tries);
    }
    expect([...world.databases.alarms]).toEqual(["NOSPACE"]);
    expect(world.databases.compacted).toBe(BigInt(free));
    expect(world.raft.leader).toBe(leader);
    await scenario.once(plainSpec(3, { maintenance: { ...above().maintenance, defragment: "1" } }));
    expect([...world.databases.alarms]).toEqual([]);
    scenario.verify();
  });

  test("a larger quota ends the alarm without that attempt", async () => {
    const scenario = await compacted(3000, 100);
    const { planned, recorded } = await scenario.once(above(50, {}, { settings: { quota: "4Gi" } }));
    expect(recorded).toEqual(planned);
    expect(defragmented(recorded)).toEqual([]);
    expect([...scenario.world.databases.alarms]).toEqual([]);
  });

  test("a restart does not rely on the attempt, and is refused", async () => {
    const scenario = await compacted(3000, 100);
    await expect(planOf(scenario, above(50, {}, { rollout: { restart: "1" } }))).rejects.toThrow(
      "the NOSPACE alarm is raised",
    );
  });

  test("new certificates are served before the attempt begins", async () => {
    const { maintenance } = above();
    const spec = (rotate?: string) => tlsSpec(3, { maintenance, tls: { issuerRef: { name: "ca-a" }, rotate } });
    const { planned } = await planOf(await compacted(3000, 100, spec()), spec("1"));
    expect(planned.join("\n")).toMatch(/^[^:]*serves its new certificates\nmaintenance: defragment/);
  });

  test("nothing is tried without disk space for a copy of the reported size", async () => {
    const spec = above(50, {}, { storage: { size: "4Gi" } });
    const { planned, warnings } = await planOf(await compacted(2048, 900, spec), spec);
    expect(planned).toEqual([]);
    expect(warnings.filter((line) => /defragmentAbove skips db-\d/.test(line))).toHaveLength(3);
  });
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
