import { Journal } from "../../../../../engine/cluster";
import { plainSpec, Scenario } from "../../../../simulation/world";
import { preview } from "../../../../simulation/world/program";

const asked = (maintenance: Record<string, unknown>, more = {}) => plainSpec(3, { maintenance, ...more });

/** A cluster with so many revisions of a mebibyte each. The quota is 2 GiB. */
async function filled(revisions: number): Promise<Scenario> {
  const scenario = await Scenario.settled(plainSpec());
  scenario.world.databases.write(revisions);
  return scenario;
}

const leaderOf = ({ world }: Scenario) => world.raft.leader!.name;

test("the preview shows every step, and the update does them in this order", async () => {
  const scenario = await filled(1500);
  const leader = leaderOf(scenario);
  const followers = ["db-2", "db-1", "db-0"].filter((name) => name !== leader);
  const successor = followers.at(-1);
  const { planned, recorded, preview: shown } = await scenario.once(asked({ defragment: "1" }));
  expect(planned).toEqual([
    "maintenance: compact the history, except the last 1000 revisions",
    ...followers.map((name) => `maintenance: defragment ${name}`),
    `maintenance: move leadership from ${leader} to ${successor}`,
    `maintenance: defragment ${leader}`,
  ]);
  expect(recorded).toEqual(planned);
  expect(shown.notes.join("\n")).toContain(
    "a member blocks client requests during defragmentation (measured: 5.9 s for 1.2 GB); the other members keep serving",
  );
  expect(scenario.world.databases.revision - scenario.world.databases.compacted).toBe(1000n);
  const { timeline, operation } = scenario.state.dynamic.outputs("rollout")!;
  expect(operation).toBe("defragment");
  const results = timeline.steps.flatMap(({ result }: { result?: string }) => result ?? []);
  expect(results).toEqual(Array(3).fill("database 1.5 GiB -> 1000 MiB"));
  scenario.verify();
});

test.each([
  ["is shorter than what is kept", 10, 0n, "no history was left to remove"],
  ["is already compacted", 1500, 1200n, "no history was left to remove"],
  ["is long", 1500, 0n, undefined],
])("the update says whether it removed nothing, if the history %s", async (_, revisions, compacted, expected) => {
  const scenario = await filled(revisions);
  scenario.world.databases.compact(compacted);
  const note = jest.spyOn(Journal.prototype, "note");
  await scenario.once(asked({ defragment: "1" }));
  const details = note.mock.calls.flatMap(([{ kind }, , detail]) => (kind === "compact" ? [detail] : []));
  note.mockRestore();
  expect(details).toEqual([expected]);
});

test("one token works once", async () => {
  const scenario = await filled(1500);
  await scenario.once(asked({ defragment: "1" }));
  expect((await scenario.once(asked({ defragment: "1" }))).recorded).toEqual([]);
  expect((await scenario.once(plainSpec())).recorded).toEqual([]);
  expect((await scenario.once(asked({ defragment: "1" }))).recorded).toEqual([]);
  expect((await scenario.once(asked({ defragment: "2" }))).recorded).toHaveLength(5);
});

test("keepRevisions decides how much history is kept, and alone does nothing", async () => {
  const scenario = await filled(1500);
  expect((await scenario.once(asked({ keepRevisions: 7 }))).recorded).toEqual([]);
  await scenario.once(asked({ keepRevisions: 7, defragment: "1" }));
  expect(scenario.world.databases.revision - scenario.world.databases.compacted).toBe(7n);
});

describe("while the NOSPACE alarm is raised", () => {
  const restart = { rollout: { stepTimeout: "2m", restart: "1" } };

  test("an update that restarts members is refused, and names the key that frees space", async () => {
    const scenario = await filled(3000);
    const refused = scenario.once(plainSpec(3, restart));
    await expect(refused).rejects.toThrow(
      /the NOSPACE alarm is raised.*Set etcd:maintenance\.defragment to a new value, or raise etcd:settings\.quota/,
    );
  });

  test("a defragmentation frees space and disarms the alarm", async () => {
    const scenario = await filled(3000);
    const { planned, recorded } = await scenario.once(asked({ defragment: "1" }));
    expect(planned[0]).toBe("maintenance: compact the whole history");
    expect(planned.at(-1)).toBe("maintenance: disarm the alarm NOSPACE");
    expect(recorded).toEqual(planned);
    expect(scenario.world.databases.alarms.size).toBe(0);
  });

  test("restarts in the same update come afterwards", async () => {
    const scenario = await filled(3000);
    const { planned, recorded } = await scenario.once(asked({ defragment: "1" }, restart));
    expect(recorded).toEqual(planned);
    const [disarmed, restarted] = ["disarm", ": restart db-"].map((text) =>
      planned.findIndex((step) => step.includes(text)),
    );
    expect(disarmed).toBeGreaterThan(0);
    expect(restarted).toBeGreaterThan(disarmed!);
    scenario.verify();
  });

  test("the alarm stays if the present keys do not fit", async () => {
    const scenario = await filled(3000);
    scenario.world.databases.data = 3 * 1024 ** 3;
    const failed = scenario.once(asked({ defragment: "1" }));
    await expect(failed).rejects.toThrow(/needs 3\.0 GiB even after a defragmentation/);
    expect(scenario.world.databases.alarms.size).toBe(1);
  });
});

test("it is refused while a member is away", async () => {
  const scenario = await filled(1500);
  scenario.world.pods[1]!.ready = false;
  scenario.world.pods[1]!.readyFrom = Number.POSITIVE_INFINITY;
  await expect(scenario.once(asked({ defragment: "1" }))).rejects.toThrow(
    /db-1: is not ready.*defragmented, added or removed while the cluster is not healthy/,
  );
});

test("every preview has the figures of a database with much free space", async () => {
  const scenario = await filled(1500);
  scenario.world.databases.compact(1500n);
  const { notes, planned } = await scenario.faults.run((ports) => preview(ports, plainSpec(), scenario.state));
  expect(planned).toEqual([]);
  expect(notes).toContainEqual(expect.stringMatching(/^db-\d: 1\.5 GiB of the 1\.5 GiB of its database are free\./));
});
