import "./world/hosts/commands";
import "./world/quick";
import { HostsScenario } from "./world/hosts/scenario";

/** A first install under another name, whose members run but do not reach each other. */
async function failed(goal) {
  const scenario = new HostsScenario(3, []);
  const { world } = scenario;
  world.founding.matters = true;
  world.deleteData = ({ ordinal }) => {
    if (world.raft.committed > 0) scenario.invariants.fail("data is removed");
    world.founding.forget(world.member({ ordinal }));
    world.volumes.delete(ordinal);
  };
  const begin = world.founding.begin.bind(world.founding);
  const stranding = jest
    .spyOn(world.founding, "begin")
    .mockImplementation((...call) => Object.assign(begin(...call), { stranded: true }));
  const request = scenario.request(goal);
  const renaming = jest
    .spyOn(scenario, "request")
    .mockReturnValue({ ...request, spec: { ...request.spec, name: "bd" } });
  expect(await scenario.attempts(goal, 1)).toEqual([expect.stringContaining("the new members to serve")]);
  for (const spy of [stranding, renaming]) spy.mockRestore();
  return scenario;
}

test.each([[{}], [{ ca: "a" }]])("a first install with %j that never formed takes another name", async (goal) => {
  const scenario = await failed(goal);
  const { world } = scenario;
  expect((await scenario.preview(goal)).plan[0]).toMatch(/create the cluster again/);
  expect(await scenario.attempts(goal, 1)).toEqual(["succeeded"]);
  await scenario.checkQuiet(goal);
  scenario.verify();
  expect(world.raft.members.filter((member) => world.available(member))).toHaveLength(3);
});

test("one that has formed after the timeout keeps its data", async () => {
  const scenario = await failed({});
  const { world } = scenario;
  for (const member of world.raft.members) member.stranded = false;
  world.raft.changed();
  world.timeline.advance(60_000);
  expect(await scenario.attempts({}, 1)).toEqual([expect.stringMatching(/nothing proves that db-0, db-1, db-2/)]);
  scenario.verify();
});
