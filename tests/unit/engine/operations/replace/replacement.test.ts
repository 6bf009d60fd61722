import type { EtcdSpec } from "../../../../../config";
import { replacementSteps } from "../../../../../engine/operations/replace/replacement-steps";
import { recordedText } from "../../../../../engine/plan";
import { previewRollout } from "../../../../../engine/update";
import { EngineKilled, OWNER, plainSpec, Scenario } from "../../../../simulation/world";

const asking = (replace: string, more: Record<string, unknown> = {}, replicas = 3) =>
  plainSpec(replicas, { ...more, rollout: { stepTimeout: "60s", replace } });

const running = (replicas = 3, more: Record<string, unknown> = {}) =>
  plainSpec(replicas, { ...more, rollout: { stepTimeout: "60s" } });

/** Plan and notes of a preview, or the message of its refusal. */
async function preview(scenario: Scenario, spec: EtcdSpec, previous?: EtcdSpec): Promise<string[]> {
  return scenario.faults
    .run((ports) => previewRollout(ports, { spec, owner: OWNER }, previous))
    .then(
      ({ plan, notes, warnings = [] }) => [...warnings, ...plan, ...notes],
      (error: Error) => [error.message],
    );
}

function lose({ world }: Scenario, ordinal: number): void {
  world.loseVolume(world.pods[ordinal]!);
  world.timeline.advance(20_000);
}

const STEPS = [
  "replace: remove db-1 from the cluster",
  "replace: delete the volume of db-1",
  "replace: add db-1 as a learner",
  "replace: start db-1 on a new volume",
  "replace: promote db-1 to a voter",
];
const CLAIM = "PersistentVolumeClaim data-db-1 is deleted, with the data on it";

test.each([
  ["former", "old", STEPS],
  [undefined, "old", STEPS.slice(1)],
  [undefined, "new", STEPS.slice(2)],
  ["added", "new", STEPS.slice(3)],
  ["joined", "new", STEPS.slice(4)],
  ["voter", "new", []],
] as const)("with the entry %s and its %s volume, these steps are left", (entry, volume, left) => {
  const state = { member: "db-1", entry, volume };
  expect(replacementSteps(state).map((step) => recordedText({ during: "replace", ...step }))).toEqual(left);
});

test("the preview shows how the member is replaced, and each value replaces it once", async () => {
  const scenario = await Scenario.settled(running());
  lose(scenario, 1);
  expect(await preview(scenario, asking("db-1"), running())).toEqual([...STEPS, CLAIM]);
  scenario.world.people.spared = "db-1";
  expect((await scenario.once(asking("db-1"))).recorded).toEqual(STEPS);
  const { id } = scenario.world.raft.members[1]!;
  expect((await scenario.once(asking("db-1"))).recorded).toEqual([]);
  // Without the state, too, and after the value was left out for a while.
  expect(await preview(scenario, asking("db-1"), running())).toEqual([]);
  await scenario.once(asking("db-1/2"));
  expect(scenario.world.raft.members[1]?.id).not.toBe(id);
  scenario.checkReached(asking("db-1/2"));
  scenario.verify();
});

test("a healthy member is replaced if its name is new in the config, and the preview says what that costs", async () => {
  const scenario = await Scenario.settled(running());
  expect(await preview(scenario, asking("db-1"), running())).toEqual([
    "replace: check that db-1 can get a new volume",
    ...STEPS,
    expect.stringMatching(/^db-1 is healthy, and is replaced because .*tolerates one failure fewer$/),
    CLAIM,
  ]);
  // The value may be an old one.
  expect(await preview(scenario, asking("db-1"))).toEqual([
    expect.stringMatching(/may be an old one.*write db-1\/2/),
    "record as declined: etcd:rollout.replace: db-1",
  ]);
  lose(scenario, 1);
  expect(await preview(scenario, asking("db-1"))).toEqual([...STEPS, CLAIM]);
});

test("a cluster that is created with a value replaces nobody", async () => {
  const scenario = await Scenario.settled(asking("db-1"));
  const { recorded } = await scenario.once(asking("db-1"));
  expect(recorded).toEqual([]);
  expect(scenario.invariants.evictions).toEqual([]);
});

test("a replacement that was called off before the removal leaves nothing behind", async () => {
  const scenario = await Scenario.settled(running(5));
  scenario.disturb([{ kind: "kill-before", at: "removeMember" }]);
  await expect(scenario.once(asking("db-4", {}, 5))).rejects.toThrow(EngineKilled);
  const { id } = scenario.world.raft.members[4]!;
  expect((await scenario.once(running(5))).recorded).toEqual([]);
  expect(scenario.world.raft.members[4]?.id).toBe(id);
  // Otherwise the member would count after it has left.
  await scenario.once(running(3));
  scenario.checkReached(running(3));
  scenario.verify();
});

describe("declined", () => {
  test("while another member is down", async () => {
    const scenario = await Scenario.settled(running(5));
    lose(scenario, 2);
    const [refusal] = await preview(scenario, asking("db-1", {}, 5), running(5));
    expect(refusal).toMatch(
      /etcd:rollout.replace.*db-1.*only while all other members are healthy: db-2: is not ready/s,
    );
  });

  test("while the others have no quorum", async () => {
    const scenario = await Scenario.settled(running());
    const { world } = scenario;
    for (const pod of world.pods.slice(1)) Object.assign(world.member(pod)!, { process: undefined });
    world.raft.changed();
    const [refusal] = await preview(scenario, asking("db-1"), running());
    expect(refusal).toMatch(/only while more than half of the members answer: .*Most of the volumes are lost/s);
  });

  test("if no other member has the data", async () => {
    const scenario = await Scenario.settled(running(1));
    const [refusal] = await preview(scenario, asking("db-0", {}, 1), running(1));
    expect(refusal).toContain("no other member that the data could be copied from");
  });

  test("with releases that may forget the promotion", async () => {
    const old = { version: "3.6.2" };
    const scenario = await Scenario.settled(running(3, old));
    const [refusal] = await preview(scenario, asking("db-1", old), running(3, old));
    expect(refusal).toMatch(/requires etcd 3\.6\.4 or later.*Replace a member by hand/s);
  });

  test("next to a learner of somebody else", async () => {
    const scenario = new Scenario(running(), { learner: 2 });
    await scenario.until(running());
    const [refusal] = await preview(scenario, asking("db-1"), running());
    expect(refusal).toMatch(/etcd allows only 1 .*db-2 is already a learner/);
  });
});
