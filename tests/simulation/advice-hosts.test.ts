import "./world/hosts/commands";
import "./world/quick";
import { HostsScenario } from "./world/hosts/scenario";

describe.each([
  ["a rolling restart", { ca: "a", snapshotCount: 7 }],
  ["a CA rotation", { ca: "b" }],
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
    expect(await scenario.attempts(change, 1)).toEqual([expect.stringContaining("the NOSPACE alarm is raised")]);
    expect(await scenario.attempts({ ...change, ...edit }, 1)).toEqual(["succeeded"]);
    await scenario.checkQuiet({ ...change, ...edit });
    scenario.verify();
    world.databases.write(1);
    expect([...world.databases.alarms]).toEqual([]);
  });
});

test("a preview that ends with the replacement of a member also reports the alarm NOSPACE", async () => {
  const scenario = new HostsScenario(3, []);
  await scenario.until({});
  scenario.world.databases.write(3000);
  scenario.world.loseDisk(scenario.world.machines[2], true);
  scenario.world.timeline.advance(60_000);
  scenario.nameLostMember();
  const { operation, outage } = await scenario.preview({ quota: "8Gi" });
  expect([operation, outage]).toEqual(["replace", "clients cannot write while the NOSPACE alarm is raised"]);
});
