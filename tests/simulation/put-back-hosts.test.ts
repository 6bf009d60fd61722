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
