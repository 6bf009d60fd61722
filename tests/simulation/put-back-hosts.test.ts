import "./world/hosts/commands";
import "./world/quick";
import { HostsScenario } from "./world/hosts/scenario";

const BROKEN = { snapshotCount: 13 };

const serving = ({ world }) => world.raft.members.filter((member) => world.available(member)).length;

describe.each([1, 3])("with %i members, a unit that cannot start", (replicas) => {
  test.each([
    ["nothing else", { ca: "a" }, { ca: "a" }],
    ["adding TLS", {}, { ca: "a" }],
  ])("is taken back wherever the update is killed, with %s", async (_, from, to) => {
    const left = [];
    for (let change = 0; change < 40; change += 2) {
      const scenario = new HostsScenario(replicas, []);
      await scenario.until(from);
      scenario.disturb([{ kind: "kill-before", change, call: 0, choice: 0 }]);
      await scenario.attempts({ ...to, ...BROKEN }, 1);
      scenario.disturb([]);
      scenario.world.timeline.advance(30_000);
      if (serving(scenario) < replicas) left.push((await scenario.preview({ ...to, ...BROKEN })).steps[0].kind);
      expect(await scenario.attempts({ ...to, ...BROKEN }, 1)).toEqual([expect.stringContaining("previous unit")]);
      expect(serving(scenario)).toBe(replicas);
      expect(await scenario.attempts(to, 1)).toEqual(["succeeded"]);
      scenario.verify();
    }
    expect(new Set(left)).toEqual(new Set(["put-back"]));
  });
});

test("a unit that fails its trial restarts nobody, but does not keep a member down", async () => {
  const scenario = new HostsScenario(1, []);
  await scenario.until({});
  const [machine] = scenario.world.machines;
  machine.unitFault = "binary /usr/local/bin/etcd";
  await expect(scenario.preview(BROKEN)).rejects.toThrow("could not run /usr/local/bin/etcd");

  machine.unitFault = "";
  for (let change = 0; serving(scenario) === 1; change++) {
    scenario.disturb([{ kind: "kill-before", change, call: 0, choice: 0 }]);
    await scenario.attempts(BROKEN, 1);
    scenario.world.timeline.advance(30_000);
  }
  scenario.disturb([]);
  machine.unitFault = "binary /usr/local/bin/etcd";
  expect(await scenario.attempts(BROKEN, 1)).toEqual([expect.stringContaining("db-0 was not restarted")]);
  expect(serving(scenario)).toBe(1);
});
