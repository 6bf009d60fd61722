import "./world/quick";
import type { EtcdSpec } from "../../config";
import { type Fault, killEverywhere, plainSpec, Scenario, tlsSpec } from "./world";
import { searchVolumes } from "./world/search";

const moving = (removeOld?: true, replicas = 3, more = {}): EtcdSpec =>
  plainSpec(replicas, { migrate: { statefulSet: "old", ...(removeOld && { removeOld }) }, ...more });

const grow = (replicas: number) =>
  Array.from({ length: replicas }, (_, ordinal) =>
    [`add db-${ordinal} as a learner`, `start db-${ordinal}`, `promote db-${ordinal} to a voter`].map(
      (step) => `grow: ${step}`,
    ),
  ).flat();

/** An etcd that runs already, with that many members. */
function running(spec: EtcdSpec, old: number, oldCa?: string): Scenario {
  const scenario = new Scenario(spec, { old, ...(oldCa !== undefined && { oldCa }) });
  scenario.world.timeline.advance(30_000);
  return scenario;
}

describe("the etcd of another StatefulSet", () => {
  test.each([
    [1, 1],
    [1, 3],
    [3, 1],
    [3, 3],
    [5, 3],
  ])("of %i members moves to a cluster of %i", async (from, to) => {
    const scenario = running(moving(undefined, to), from);
    const before = scenario.world.raft.committed;
    const { planned, recorded, preview } = await scenario.once(moving(undefined, to));
    expect(planned).toEqual(grow(to));
    expect(recorded).toEqual(planned);
    expect(preview.notes.join("\n")).toMatch(/do not delete them before an update with etcd:migrate.removeOld/);
    expect(scenario.world.raft.members.filter(({ isOld }) => isOld)).toHaveLength(from);
    scenario.checkReached(moving(undefined, to));
    await scenario.checkQuiet(moving(undefined, to));

    const removed = await scenario.once(moving(true, to));
    expect(removed.planned.filter((step) => step.includes("remove"))).toEqual(
      Array.from({ length: from }, (_, index) => `migrate: remove old-${from - 1 - index} from the cluster`),
    );
    expect(removed.recorded).toEqual(removed.planned);
    scenario.checkReached(moving(true, to));
    await scenario.checkQuiet(moving(true, to));
    // Now the key may go. That restarts members only because it turns on the default compaction.
    const uncompacted = plainSpec(to, { settings: { autoCompaction: { retention: 0 } } });
    expect((await scenario.once(uncompacted)).recorded).toEqual([]);
    expect(scenario.world.old!.replicas).toBe(0);
    expect(scenario.world.raft.committed).toBeGreaterThan(before);
    expect(scenario.invariants.evictions).toEqual([]);
    scenario.verify();
  });

  test("moves in one update if no client uses the old members", async () => {
    const scenario = running(moving(true), 3);
    const { planned, recorded } = await scenario.once(moving(true));
    expect(planned.slice(0, 9)).toEqual(grow(3));
    expect(planned.at(-1)).toBe("migrate: remove old-0 from the cluster");
    expect(recorded).toEqual(planned);
    scenario.checkReached(moving(true));
    const reverted = await scenario.once(moving(undefined));
    expect(reverted.recorded).toEqual([]);
    expect(reverted.preview.notes.join()).toMatch(/StatefulSet old have left the cluster, and cannot come back/);
    // Afterwards it is a cluster like any other.
    await expect(scenario.once(tlsSpec())).rejects.toThrow("settings.autoCompaction.retention: is not set");
    await scenario.once(tlsSpec(3, { settings: { autoCompaction: { retention: "1h" } } }));
    scenario.checkReached(tlsSpec());
    scenario.verify();
  });
});

describe("an etcd with TLS", () => {
  const wanted = (removeOld?: true) => tlsSpec(3, { migrate: { statefulSet: "old", ...(removeOld && { removeOld }) } });

  test("moves to a cluster whose issuer has the same CA", async () => {
    const scenario = running(wanted(), 3, "ca-a");
    const { planned, recorded, preview } = await scenario.once(wanted());
    expect(planned).toEqual(expect.arrayContaining(grow(3)));
    expect(recorded).toEqual(planned);
    expect(preview.notes.join("\n")).toMatch(/checks that they are compatible before it adds any member/);
    const removed = await scenario.once(wanted(true));
    expect(removed.recorded).toEqual(removed.planned);
    scenario.checkReached(wanted(true));
    await scenario.checkQuiet(wanted(true));
    scenario.verify();
  });

  test("is left alone if the CA is another one, and the next preview says so", async () => {
    const scenario = running(wanted(), 3, "ca-b");
    for (const _ of ["the update", "the next preview"])
      await expect(scenario.once(wanted())).rejects.toThrow(/must answer on port 2379 with the client certificate/);
    expect(scenario.world.raft.members).toHaveLength(3);
    expect(scenario.world.pods).toEqual([]);
  });
});

describe("the preview refuses", () => {
  const refusal = async (spec: EtcdSpec, change: (scenario: Scenario) => void = () => {}) => {
    const scenario = running(spec, 3);
    change(scenario);
    const error = await scenario.once(spec).catch((caught: Error) => caught);
    scenario.verify();
    return (error as Error).message;
  };

  test("TLS as long as the old members have none", async () => {
    const spec = tlsSpec(3, { migrate: { statefulSet: "old" } });
    expect(await refusal(spec)).toMatch(/its members have no TLS. Leave etcd:tls out, and add it once they have left/);
  });

  test("old members that are not ready", async () => {
    const stop = ({ world }: Scenario) => {
      world.raft.members[1]!.process = undefined;
      world.raft.changed();
    };
    expect(await refusal(moving(), stop)).toMatch(/all its pods must be ready: old-1/);
  });

  test("a StatefulSet that does not exist", async () => {
    const scenario = new Scenario(moving());
    await expect(scenario.once(moving())).rejects.toThrow(/there is no StatefulSet data\/old/);
  });

  test("another release, TLS, and to forget the old members, as long as they are there", async () => {
    const scenario = running(moving(), 3);
    await scenario.until(moving());
    await expect(scenario.once(plainSpec())).rejects.toThrow(
      /etcd:migrate: is absent, but the members of StatefulSet old are still in the cluster: old-0, old-1, old-2/,
    );
    await expect(scenario.once(tlsSpec(3, { migrate: { statefulSet: "old" } }))).rejects.toThrow(
      /etcd:tls = "set": the members of StatefulSet old are still in the cluster/,
    );
    await expect(scenario.once(moving(undefined, 3, { version: "3.6.17" }))).rejects.toThrow(
      /etcd:version = "3.6.17": the members of StatefulSet old are still in the cluster, and run etcd 3.7/,
    );
    scenario.verify();
  });
});

/** A new cluster that takes the members over, and then removes the old ones, with faults all the time. */
async function migrate(replicas: number, faults: Fault[]): Promise<Scenario> {
  const scenario = running(moving(undefined, replicas), 3);
  scenario.disturb(faults);
  await scenario.until(moving(undefined, replicas));
  const asked = await scenario.until(moving(true, replicas));
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

test.each([0, 20, 40, 60, 80, 100])(
  "the API server is away %i ms after an interrupted update has continued",
  async (ms) => {
    const applied = "apply StatefulSet db";
    const faults: Fault[] = [
      { kind: "kill-before", after: "update 1" },
      { kind: "unreachable", after: [applied, applied], ms, choice: 1 },
    ];
    (await migrate(3, faults)).verify();
  },
);

test("killed at every step", async () => {
  const killed = await killEverywhere(async (kill) => {
    const scenario = await migrate(3, [kill]);
    scenario.verify();
    return scenario;
  });
  expect(killed).toBeGreaterThan(20);
}, 600_000);

test("whatever goes wrong, the members move, and nothing is lost", async () => {
  await searchVolumes(migrate);
}, 3_600_000);
