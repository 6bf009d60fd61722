import "./world/quick";
import { Stack } from "./world/data";
import { restoring, withSnapshot } from "./world/gitops-loss";

/* What keeps the outage of a restore or a recovery short. */

jest.setTimeout(120_000);

/** The pods that are deleted while the workload still asks for them. */
function deletedEarly(world) {
  const names: string[] = [];
  const deletePod = world.deletePod.bind(world);
  world.deletePod = (pod) => {
    if (world.replicas === 3) names.push(pod.name);
    deletePod(pod);
  };
  return names;
}

describe("a restore", () => {
  test.each([
    ["stops the followers first, so that the leader waits for no successor", undefined, 2],
    ["works without the permission for that", "delete pods", 0],
  ])("%s", async (_, forbidden, count) => {
    const stack = await Stack.running();
    const { world } = stack;
    if (forbidden) world.forbidden.add(forbidden);
    const [leader, early] = [world.raft.leader.name, deletedEarly(world)];
    await stack.succeed({ restore: world.snapshots.ordinary[0] });
    expect(early).toHaveLength(count);
    expect(early).not.toContain(leader);
    await stack.verifyHealthy();
  });

  test("with a lock file stops no member before its stage is applied", async () => {
    const config = { backup: { schedule: "0 3 * * *" } };
    const { story, snapshot } = await withSnapshot(config);
    const early = deletedEarly(story.world);
    await story.finish(restoring(config, snapshot));
    expect([early, story.world.jobs.restored]).toEqual([[], snapshot]);
  });
});

test.each([
  ["lost", false],
  ["stalled", true],
] as const)("two members are %s: the plan of a recovery waits for an election: %s", async (how, waits) => {
  const stack = await Stack.running();
  stack.harm(how, 0, 2);
  const began = stack.world.now();
  const { planned } = await stack.preview({ recover: "db-1" });
  expect(planned).toContain("recover: stop all members");
  expect(stack.world.now() - began >= 4000).toBe(waits);
});
