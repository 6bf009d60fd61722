import "./world/quick";
import type { EtcdSpec } from "../../config";
import { previewRollout } from "../../engine/update";
import { type Fault, killEverywhere, OWNER, ownCaSpec, plainSpec, Scenario, tlsSpec } from "./world";
import { QUICK_STRIDE } from "./world/killed";
import { searchVolumes } from "./world/search";

const SNAPSHOT = "db-20260101T030000Z.db";

const restoring = (spec: EtcdSpec, snapshot = SNAPSHOT, discard?: true): EtcdSpec => ({
  ...spec,
  backup: { ...plainSpec(3, nightly).backup!, restore: { snapshot, discard } },
});

const nightly = { backup: { schedule: "0 3 * * *" } };

const steps = (snapshot = SNAPSHOT) => [
  `restore: verify the snapshot ${snapshot}`,
  "restore: save the present data as another snapshot",
  "restore: stop all members",
  "restore: delete the volume of db-0",
  `restore: write ${snapshot} to a new volume of db-0`,
  "restore: start db-0",
  "restore: delete the volumes that are left",
];

describe("a snapshot replaces the data of a running cluster", () => {
  test.each([
    ["without TLS", plainSpec],
    ["with TLS", tlsSpec],
    ["with a CA of its own", ownCaSpec],
  ])("%s, as the preview said", async (_, specOf) => {
    const scenario = await Scenario.settled(specOf());
    const former = scenario.world.raft.members.map(({ id }) => id);
    const spec = restoring(specOf());
    const { planned, recorded, preview } = await scenario.once(spec);
    expect(dataSteps(planned)).toEqual([...steps(), ...[1, 2].flatMap((ordinal) => added(`db-${ordinal}`))]);
    expect(recorded).toEqual(planned);
    expect(preview.notes.join("\n")).toMatch(/the current data is kept as a snapshot/);
    expect(scenario.world.jobs.restored).toBe(SNAPSHOT);
    expect(scenario.world.raft.members.some(({ id }) => former.includes(id))).toBe(false);
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec);
    scenario.verify();
  });

  test("once for each value, and not again when the key is removed", async () => {
    const scenario = await Scenario.settled(plainSpec());
    await scenario.once(restoring(plainSpec()));
    const again = restoring(plainSpec(), `${SNAPSHOT}/again`);
    expect((await scenario.once(again)).recorded.slice(0, 7)).toEqual(steps());
    const without = plainSpec(3, nightly);
    expect((await scenario.once(without)).recorded).toEqual([]);
    await scenario.checkQuiet(without);
    scenario.verify();
  });

  test("of one member", async () => {
    const scenario = await Scenario.settled(plainSpec(1));
    const spec = restoring(plainSpec(1));
    expect((await scenario.once(spec)).recorded).toEqual(steps());
    scenario.checkReached(spec);
    scenario.verify();
  });
});

/** Without the steps that only clusters with TLS have. */
function dataSteps(plan: string[]): string[] {
  return plan.filter((step) => /^(restore|grow):/.test(step));
}

function added(member: string): string[] {
  return [`add ${member} as a learner`, `start ${member}`, `promote ${member} to a voter`].map(
    (step) => `grow: ${step}`,
  );
}

test.each([
  ["without TLS", plainSpec],
  ["with TLS", tlsSpec],
])(
  "a new cluster %s begins with the data of a snapshot, also if its first update is killed",
  async (_, specOf) => {
    const spec = restoring(specOf());
    const scenario = new Scenario(spec);
    const { planned, recorded } = await scenario.once(spec);
    expect(dataSteps(planned).slice(0, 3)).toEqual([steps()[0], steps()[4], steps()[5]]);
    expect(recorded).toEqual(planned);
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec);
    scenario.verify();
    const killed = await killEverywhere(async (kill) => {
      const next = new Scenario(spec);
      next.disturb([kill]);
      await next.until(spec);
      next.verify();
      expect(next.world.jobs.restored).toBe(SNAPSHOT);
      return next;
    }, QUICK_STRIDE);
    expect(killed).toBeGreaterThan(10);
  },
  600_000,
);

describe("nothing is stopped", () => {
  test("if the snapshot is missing or damaged", async () => {
    const scenario = await Scenario.settled(plainSpec());
    const before = scenario.world.pods.map(({ uid }) => uid);
    scenario.world.jobs.fail = true;
    await expect(scenario.once(restoring(plainSpec()))).rejects.toThrow(
      /the snapshot is damaged: its checksum is wrong. No member was touched/,
    );
    expect(scenario.world.pods.map(({ uid }) => uid)).toEqual(before);
    // Another snapshot may be chosen, or none.
    scenario.world.jobs.fail = false;
    expect((await scenario.once(plainSpec())).recorded).toEqual([]);
    scenario.verify();
  });

  test("if no member answers, unless the config gives the data up", async () => {
    const scenario = await Scenario.settled(plainSpec());
    const { world } = scenario;
    for (const pod of world.pods.slice(1)) {
      world.volumes.write(pod.ordinal, "foreign");
      world.deletePod(pod);
    }
    world.timeline.advance(60_000);
    const declined = await previewOf(scenario, restoring(plainSpec()));
    expect(declined.plan).toEqual([`record as declined: etcd:backup.restore.snapshot: ${SNAPSHOT}`]);
    expect(declined.warnings?.join()).toMatch(/the current data cannot be saved.*etcd:backup.restore.discard/);
    const { plan, notes } = await previewOf(scenario, restoring(plainSpec(), SNAPSHOT, true));
    expect(plan).not.toContain(steps()[1]);
    expect(notes.join("\n")).toMatch(/the current data is lost/);
  });

  test("if a new cluster finds the volumes of an earlier one", async () => {
    const spec = restoring(plainSpec());
    const scenario = new Scenario(spec);
    const metadata = { name: "data-db-1" };
    scenario.world.surroundings.set("PersistentVolumeClaim/data-db-1", { apiVersion: "v1", kind: "", metadata });
    await expect(previewOf(scenario, spec, undefined)).rejects.toThrow(
      /etcd:backup.restore.snapshot.*volumes of a previous cluster.*delete pvc data-db-1/,
    );
  });
});

function previewOf(scenario: Scenario, spec: EtcdSpec, previous: EtcdSpec | undefined = plainSpec()) {
  return scenario.faults.run((ports) => previewRollout(ports, { spec, owner: OWNER }, previous));
}

/** A settled cluster, a snapshot to restore, and faults until it is restored, or no longer asked for. */
async function restore(replicas: number, faults: Fault[], revert = false): Promise<Scenario> {
  const before = tlsSpec(3, nightly);
  const scenario = await Scenario.settled(before);
  scenario.disturb(faults);
  const asked = await scenario.until(restoring(tlsSpec(replicas)), revert ? { to: before, wavering: true } : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

test("killed at every step", async () => {
  const killed = await killEverywhere(async (kill) => {
    const scenario = await restore(3, [kill]);
    scenario.verify();
    expect(scenario.world.jobs.restored).toBe(SNAPSHOT);
    return scenario;
  }, QUICK_STRIDE);
  expect(killed).toBeGreaterThan(15);
}, 600_000);

test("whatever goes wrong, the snapshot is restored, or nothing is lost", async () => {
  await searchVolumes(restore);
}, 3_600_000);
