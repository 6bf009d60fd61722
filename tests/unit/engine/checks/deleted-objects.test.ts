import { plainSpec, Scenario } from "../../../simulation/world";
import { preview } from "../../../simulation/world/program";

test.each(["Service/db", "Service/db-pods", "PodDisruptionBudget/db"])(
  "a deleted %s is a change, and fails the update",
  async (object) => {
    const scenario = await Scenario.settled(plainSpec());
    scenario.world.people.deletedSurroundings.add(object);
    const text = `${object.replace("/", " data/")} does not exist. Run \`pulumi up --refresh\`, which creates it again`;
    const shown = await scenario.faults.run((ports) => preview(ports, plainSpec(), scenario.state));
    expect(shown).toMatchObject({ warnings: [text], changed: ["membership"] });
    await expect(scenario.once(plainSpec())).rejects.toThrow(text);
  },
);

test("no member restarts without the Service that gives it its name", async () => {
  const scenario = await Scenario.settled(plainSpec());
  scenario.world.people.deletedSurroundings.add("Service/db-pods");
  await expect(scenario.once(plainSpec(3, { rollout: { restart: "1" } }))).rejects.toThrow("db-pods does not exist");
  expect(scenario.invariants.evictions).toEqual([]);
});

test("a deleted CronJob is a change, because no snapshots are taken", async () => {
  const spec = plainSpec(3, { backup: { schedule: "@daily" } });
  const scenario = await Scenario.settled(spec);
  scenario.world.people.deletedSurroundings.add("CronJob/db");
  expect(await scenario.faults.run((ports) => preview(ports, spec, scenario.state))).toMatchObject({
    warnings: [expect.stringContaining("CronJob data/db does not exist. Run `pulumi up --refresh`")],
    changed: ["membership"],
  });
});
