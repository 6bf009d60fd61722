import { plainSpec, Scenario } from "../../../simulation/world";

test("a member that leaves has stopped by its removal, unless the quorum needs it", async () => {
  const scenario = await Scenario.settled(plainSpec(5));
  const { world } = scenario;
  const running = new Set();
  world.onRemoving = (id) => {
    const { name, process } = world.raft.members.find((member) => member.id === id);
    if (process?.servingFrom <= world.now()) running.add(name);
  };
  await scenario.once(plainSpec(1));
  expect([...running]).toEqual(["db-1"]);
});

test("a disruption budget that stays exhausted does not prevent scaling in", async () => {
  const scenario = await Scenario.settled(plainSpec(5));
  scenario.world.evictionsBlockedUntil = Infinity;
  await scenario.once(plainSpec(3));
  expect(scenario.world.raft.members).toHaveLength(3);
});

describe.each([
  ["scaling in", plainSpec(3)],
  ["a replacement", plainSpec(5, { rollout: { replace: "db-4" } })],
])("%s, while etcd keeps its clients after it has closed its port", (_, spec) => {
  /** Also returns whether db-4 still had clients when it was removed. */
  async function withShutdownOf(ms) {
    const scenario = await Scenario.settled(plainSpec(5));
    const { world } = scenario;
    world.raft.moveLeader(world.raft.members[0]);
    world.shutdownMs = ms;
    const [pod, member] = [world.pods[4], world.raft.members[4]];
    const hadClients = [];
    world.onRemoving = (id) => {
      if (id === member.id) hadClients.push(pod.isStopping === true);
    };
    return { scenario, pod, hadClients };
  }

  test("removes the member when they have left", async () => {
    const { scenario, hadClients } = await withShutdownOf(14_000);
    await scenario.once(spec);
    expect(hadClients).toEqual([false]);
  });

  test("also waits for a pod that was deleted before the update", async () => {
    const { scenario, pod, hadClients } = await withShutdownOf(40_000);
    scenario.world.deletePod(pod);
    await scenario.once(spec);
    expect(hadClients).toEqual([false]);
  });

  test("does not wait for a node that has failed, whose pod still seems to run", async () => {
    const { scenario, pod, hadClients } = await withShutdownOf(70_000);
    scenario.world.deletePod(pod);
    pod.isOnFailedNode = true;
    await scenario.until(spec);
    expect(hadClients).toEqual([true]);
  });
});

describe("scaling in while no pod can be created", () => {
  async function withoutRoom() {
    const scenario = await Scenario.settled(plainSpec(5));
    scenario.world.room.close("quota", 3_600_000);
    return scenario;
  }

  test.each([0, 1100, 1200])("removes members whose pods end within %i ms", async (ms) => {
    const scenario = await withoutRoom();
    scenario.world.shutdownMs = ms;
    await scenario.once(plainSpec(3));
    expect(scenario.world.raft.members).toHaveLength(3);
  });

  test("is refused if a pod is missing beforehand, and accepted when it is back", async () => {
    const scenario = await withoutRoom();
    const { world } = scenario;
    world.deletePod(world.pods[4]);
    world.timeline.advance(30_000);
    await expect(scenario.once(plainSpec(3))).rejects.toThrow("voter db-4: has no pod");
    world.room.open();
    world.timeline.advance(30_000);
    await scenario.once(plainSpec(3));
    expect(world.raft.members).toHaveLength(3);
  });
});
