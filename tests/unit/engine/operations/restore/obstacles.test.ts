import "../../../../simulation/world/quick";
import { plainSpec, Scenario } from "../../../../simulation/world";
import { during, Stack } from "../../../../simulation/world/data";
import { override } from "../../../../simulation/world/override";
import { preview } from "../../../../simulation/world/program";

test.each([
  ["edge", "edge"],
  ["", "e1"],
])("a voter of somebody else stands against a restore: %j", async (name, shown) => {
  const stranger = { id: "e1", name, peerUrls: ["http://edge:2380"], clientUrls: [], isLearner: false };
  const spec = plainSpec(3, { backup: { schedule: "@daily", restore: { snapshot: "old.db" } } });
  const scenario = await Scenario.settled(plainSpec());
  const { warnings } = await scenario.faults.run((ports) => {
    const memberList = async (...args) => [...(await ports.etcd.memberList(...args)), stranger];
    return preview({ ...ports, etcd: override(ports.etcd, { memberList }) }, spec, scenario.state);
  });
  expect(warnings.join()).toContain(`the voter ${shown} is not a pod of this cluster`);
});

test("a recovery stops if its member gets writes while its copy is tried", async () => {
  const stack = await Stack.running();
  stack.harm("lost", 1, 2);
  const { data } = stack.world;
  const write = () => Object.assign(data.base, { revision: data.base.revision + 1 });
  const { error } = await during(stack, { recover: "db-0" }, "tried", write);
  expect(error).toMatch(/db-0 has received writes since its data was copied.*No member was touched/);
  expect(data.era).toBe(0);
});
