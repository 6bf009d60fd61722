import "./world/quick";
import type { EtcdSpec } from "../../config";
import { previewRollout, runRollout } from "../../engine/update";
import { type Fault, killEverywhere, OWNER, plainSpec, Scenario, tlsSpec } from "./world";
import { QUICK_STRIDE } from "./world/killed";
import { searchVolumes } from "./world/search";

const recovering = (spec: EtcdSpec, recover: string): EtcdSpec => ({ ...spec, rollout: { ...spec.rollout, recover } });

/** A settled cluster in which all members but one have lost their volumes, and those that are newer. */
async function withOnly(left: number, spec = tlsSpec()): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  const { world } = scenario;
  for (const pod of world.pods) if (pod.ordinal !== left) world.loseNode(pod);
  world.timeline.advance(60_000);
  return scenario;
}

function preview(scenario: Scenario, spec: EtcdSpec, previous: EtcdSpec | undefined = tlsSpec()) {
  return scenario.faults.run((ports) => previewRollout(ports, { spec, owner: OWNER }, previous));
}

describe("a cluster continues with the data of the member that is left", () => {
  test.each([0, 2])("db-%d, as the preview said", async (left) => {
    const scenario = await withOnly(left);
    const spec = recovering(tlsSpec(), `db-${left}`);
    const { planned, recorded, preview } = await scenario.once(spec);
    const written = [
      "delete the volume of db-0",
      `write the copy of the data of db-${left} to a new volume of db-0`,
      "start db-0",
    ];
    const steps = [
      `copy the data of db-${left} to another volume, and verify it`,
      "stop all members",
      ...written,
      "delete the volumes that are left",
    ];
    expect(planned.filter((step) => step.startsWith("recover:"))).toEqual(steps.map((step) => `recover: ${step}`));
    expect(recorded).toEqual(planned);
    expect(preview.notes.join("\n")).toMatch(/writes that only lost members had are lost/);
    expect(scenario.world.volumes.dataOf("db-recovery")).toBeUndefined();
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec);
    expect((await scenario.once(tlsSpec())).recorded).toEqual([]);
    scenario.verify();
  });
});

describe("nothing is stopped", () => {
  test("if the members have a quorum", async () => {
    const scenario = await Scenario.settled(tlsSpec());
    const { plan, warnings = [] } = await preview(scenario, recovering(tlsSpec(), "db-1"));
    expect(plan).toEqual([]);
    expect(warnings.join()).toMatch(/etcd:rollout.recover = "db-1": .*more than half of the members run.*replace/);
  });

  test("if they have one again after the preview", async () => {
    const scenario = await Scenario.settled(plainSpec());
    const before = scenario.world.pods.map(({ uid }) => uid);
    const request = { spec: recovering(plainSpec(), "db-1"), owner: OWNER };
    const update = scenario.faults.run((ports) => runRollout(ports, request, plainSpec()));
    expect((await update).steps).toEqual(["record as declined: etcd:rollout.recover: db-1"]);
    expect(scenario.world.pods.map(({ uid }) => uid)).toEqual(before);
  });

  test("if the member has lost its data, too", async () => {
    const scenario = await withOnly(1);
    const refusal = preview(scenario, recovering(tlsSpec(), "db-2"));
    await expect(refusal).rejects.toThrow(/db-2 has lost its data. Write db-1 instead/);
  });

  test("if another member has newer data", async () => {
    const scenario = await Scenario.settled(tlsSpec(5));
    const { world } = scenario;
    for (const pod of world.pods.slice(0, 3)) world.loseNode(pod);
    world.timeline.advance(60_000);
    const [behind, ahead] = world.raft.members.slice(3);
    behind!.stored = ahead!.stored - 1;
    const refusal = preview(scenario, recovering(tlsSpec(5), "db-3"), tlsSpec(5));
    await expect(refusal).rejects.toThrow(/db-4 has newer data than db-3. Write db-4 instead/);
  });
});

async function recover(left: number, replicas: number, faults: Fault[], revert = false): Promise<Scenario> {
  const scenario = await withOnly(left);
  scenario.disturb(faults);
  const wanted = recovering(tlsSpec(replicas), `db-${left}`);
  const asked = await scenario.until(wanted, revert ? { to: tlsSpec(), wavering: true } : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

test.each([0, 1])(
  "killed at every step, with the data of db-%d",
  async (left) => {
    const killed = await killEverywhere(async (kill) => {
      const scenario = await recover(left, 3, [kill]);
      scenario.verify();
      return scenario;
    }, QUICK_STRIDE);
    expect(killed).toBeGreaterThan(10);
  },
  600_000,
);

test("whatever goes wrong, the cluster continues with this data", async () => {
  await searchVolumes((replicas, faults) => recover(faults.length % 3, replicas, faults));
}, 3_600_000);
