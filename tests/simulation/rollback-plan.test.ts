import "./world/hosts/commands";
import "./world/quick";
import { Scenario } from "./world";
import { HostsDriver, SUPPLIED } from "./world/drivers";
import { EngineKilled } from "./world/faults";
import { GitOpsStory } from "./world/gitops";
import { preview } from "./world/program";
import { ownIssuerSpec, tlsSpec } from "./world/specs";

const ROLLBACK = "Plan: a rollback of the unfinished CA rotation";
const issuer = (name, more = {}) => ({ tls: { issuerRef: { name, kind: "Issuer" }, ...more } });
const generation = (number, more = {}) => ownIssuerSpec(1, { issuer: { generation: number }, clients: [], ...more });

async function planOf({ faults, state }, spec) {
  return (await faults.run((ports) => preview(ports, spec, state))).notes.join("\n");
}

/** Ends the update once this many members have been evicted in it. */
function killAfter({ faults, invariants }, restarts) {
  const end = invariants.evictions.length + restarts;
  faults.onCall = () => {
    if (invariants.evictions.length < end) return;
    faults.onCall = undefined;
    faults.restart([{ kind: "kill-before", change: 0, call: 0, choice: 0 }]);
  };
}

describe.each([
  ["its own issuer", generation(1), generation(2), generation(2, { pauseCAChange: true })],
  [
    "another issuer",
    ...[issuer("ca-a"), issuer("ca-b"), issuer("ca-b", { pauseCAChange: true })].map((each) => tlsSpec(1, each)),
  ],
])("a CA rotation with %s", (_, before, after, paused) => {
  test.each([1, 2])("that was killed in restart %i is rolled back only by a revert", async (restarts) => {
    const scenario = await Scenario.settled(before);
    killAfter(scenario, restarts);
    await expect(scenario.once(after)).rejects.toThrow(EngineKilled);
    scenario.world.timeline.advance(60_000);
    expect(await planOf(scenario, before)).toContain(ROLLBACK);
    expect(await planOf(scenario, after)).not.toContain("rollback");
  });

  test("that is paused is rolled back only by a revert", async () => {
    const scenario = await Scenario.settled(before);
    await scenario.once(paused);
    expect(await planOf(scenario, before)).toContain(ROLLBACK);
    expect(await planOf(scenario, after)).not.toContain("rollback");
  });
});

test("the revert of a finished CA rotation says that it makes another CA", async () => {
  const scenario = await Scenario.settled(generation(1));
  expect(await planOf(scenario, generation(2))).not.toContain("rollback");
  await scenario.once(generation(2));
  expect(await planOf(scenario, generation(1))).toContain("this is no rollback");
});

test("pulumi-etcd-update knows a rollback, too", async () => {
  const story = await GitOpsStory.running();
  await story.update(issuer("ca-a"));
  killAfter(story, 4);
  await expect(story.update(issuer("ca-b"))).rejects.toThrow(EngineKilled);
  story.world.timeline.advance(60_000);
  const planOf = (config) => story.update(config, { isPreview: true }).then(() => story.lines.join("\n"));
  expect(await planOf(issuer("ca-a"))).toContain(ROLLBACK);
  expect(await planOf(issuer("ca-b"))).not.toContain("rollback");
});

test("and so do hosts", async () => {
  const driver = await new HostsDriver().begin();
  const specOf = driver.specOf.bind(driver);
  let pauseCAChange: true | undefined;
  driver.specOf = (config) => {
    const spec = specOf(config);
    return pauseCAChange ? { ...spec, tls: { ...spec.tls, pauseCAChange } } : spec;
  };
  const job = (ca, options?) => {
    driver.supply({ ca });
    return driver.job({ tls: SUPPLIED }, options);
  };
  await job("old");
  pauseCAChange = true;
  expect((await job("new")).exit).toBe(0);
  pauseCAChange = undefined;
  expect((await job("old", { isPreview: true })).plan.join()).toContain(ROLLBACK);
  expect((await job("new", { isPreview: true })).plan.join()).toMatch(/Plan: 1 rolling restart/);
});
