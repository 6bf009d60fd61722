import "./world/hosts/commands";
import "./world/quick";
import { HostsScenario } from "./world/hosts/scenario";

describe.each([
  ["a rolling restart", { ca: "a", snapshotCount: 7 }],
  ["a change of the CA", { ca: "b" }],
])("NOSPACE is raised on hosts during %s", (_, change) => {
  test.each([{ defragment: "1" }, { quota: "8Gi" }])("and %j ends it", async (edit) => {
    const scenario = new HostsScenario(3, []);
    const { world, invariants } = scenario;
    await scenario.until({ ca: "a" });
    const { onStep } = world;
    world.onStep = () => {
      onStep();
      if (invariants.evictions.length === 0) return;
      world.onStep = onStep;
      world.databases.write(3000);
    };
    expect(await scenario.attempts(change, 1)).toEqual([expect.stringContaining("alarm NOSPACE is raised")]);
    expect(await scenario.attempts({ ...change, ...edit }, 1)).toEqual(["succeeded"]);
    await scenario.checkQuiet({ ...change, ...edit });
    scenario.verify();
    world.databases.write(1);
    expect([...world.databases.alarms]).toEqual([]);
  });
});
