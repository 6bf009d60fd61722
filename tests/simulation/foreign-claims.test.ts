import "./world/quick";
import * as fc from "fast-check";
import { identity } from "../../components/providers/identity";
import { Command } from "../../components/providers/session";
import { recoveryClaimNames } from "../../config";
import { plainSpec, Scenario } from "./world";
import { FIRST_MISTAKES, MISTAKES } from "./world/mistakes";
import { searchParameters } from "./world/search";
import { ORIGINS } from "./world/volumes";

const ALL = { none: {}, ...MISTAKES, ...FIRST_MISTAKES };
const CLAIMS = ["data-db-0", "data-db-1", "data-db-2"];
const config = (more = {}) => plainSpec(3, { rollout: { stepTimeout: "1m" }, ...more });
const origins = ({ world }) => CLAIMS.map((name) => world.volumes.originOf(name));
const warned = ({ preview }) => preview.warnings.join(" ").replace(/\s+/g, " ");

function beside(left, className?) {
  const scenario = new Scenario(config());
  const { founding, surroundings, volumes } = scenario.world;
  founding.matters = true;
  surroundings.set("Service/db", { kind: "Service", metadata: { name: "db" } });
  for (const name of ["standard", "fast"]) surroundings.set(`StorageClass/${name}`, { metadata: { name } });
  for (const [ordinal, origin] of left.entries()) if (origin) volumes.leave(ordinal, origin, className);
  return scenario;
}

const CHART = ["chart", "chart", "chart"];

test("a new cluster warns that it will not serve the data of a chart, and runs on its claims", async () => {
  const scenario = beside(CHART);
  expect(warned(await scenario.once(config()))).toMatch(
    /data-db-0, data-db-1, data-db-2, .*will not serve .*etcd:migrate/,
  );
  expect(warned(await scenario.once(config()))).not.toContain("data-db-0");
  expect(origins(scenario)).toEqual(CHART);
});

test("the warning needs no other argument than name and namespace", async () => {
  const { faults } = beside(CHART);
  const warnings = [];
  const place = { name: "db", namespace: "data", workload: { kind: "StatefulSet" } };
  const report = { warn: (line) => warnings.push(line), plan() {} };
  await faults.run((ports) =>
    identity.check({ ...ports, report }, {}, { place, stack: "dev", dryRun: true }, { command: new Command() }),
  );
  expect(warnings).toEqual([expect.stringContaining("will not serve")]);
});

test("claims that were made in advance keep their StorageClass until the config asks for another", async () => {
  const scenario = beside(["by hand", "by hand", "by hand"], "slow");
  const storage = { class: "standard" };
  await scenario.once(config({ storage }));
  const scheduled = await scenario.once(config({ storage }));
  expect([scheduled.planned, warned(scheduled)]).toEqual([
    [],
    expect.stringMatching(/keeps PersistentVolumeClaim data-db-0, .*rollout.replace/),
  ]);
  await scenario.once(config({ storage, rollout: { replace: "db-1" } }));
  expect(origins(scenario)).toEqual(["by hand", undefined, "by hand"]);
  await scenario.until(config({ storage: { class: "fast" } }));
  scenario.verify();
});

test.each([
  ["a replacement", { replace: "db-1" }, [1], { replace: "db-1/2" }],
  ["a recovery", { recover: "db-0" }, [1, 2], { recover: "db-0" }],
])("%s keeps a claim on which no member has run, until a person labels it", async (_, rollout, lost, again) => {
  const scenario = beside([]);
  const { world } = scenario;
  await scenario.once(config());
  world.timeline.advance(30_000);
  for (const ordinal of lost) world.loseNode(world.pods[ordinal]);
  world.volumes.leave(1, "by hand");
  world.timeline.advance(60_000);
  await expect(scenario.once(config({ rollout }))).rejects.toThrow("label pvc data-db-1 --overwrite");
  expect(origins(scenario)[1]).toBe("by hand");
  world.volumes.label("data-db-1");
  await scenario.once(config({ rollout: again }));
  expect(world.raft.voters.filter((voter) => world.available(voter))).toHaveLength(3);
});

test("a restore is declined if somebody else's claim has the name that its test needs", async () => {
  const backup = { schedule: "@daily" };
  const scenario = await Scenario.settled(config({ backup }));
  const { volumes } = scenario.world;
  const [name] = recoveryClaimNames(config());
  volumes.leave(volumes.ordinalOf(name), "by hand");
  const restore = { snapshot: "db-20260101T030000Z.db" };
  const outcome = await scenario.once(config({ backup: { ...backup, restore } })).then(warned, String);
  expect(outcome).toContain(`is skipped: this would delete PersistentVolumeClaim ${name}`);
  expect(volumes.originOf(name)).toBe("by hand");
});

test("no first install deletes what others have left, and the printed commands lead to a cluster", async () => {
  const left = fc.array(fc.constantFrom(...ORIGINS, undefined), { minLength: 3, maxLength: 3 });
  const mistakes = fc.array(fc.constantFrom("domain", ...Object.keys(ALL)), { minLength: 1, maxLength: 2 });
  const property = fc.property(left, mistakes, async (found, names) => {
    const scenario = beside(found);
    const { world, invariants } = scenario;
    // A majority may form on claims that need no StorageClass. It is a cluster like any other, even before its first write.
    let hasFormed = false;
    for (const name of names)
      hasFormed ||= (await scenario.once(config(ALL[name])).then(Boolean, () => false)) || world.raft.committed > 0;
    const { message } = await scenario.once(config()).catch((error) => error);
    expect(invariants.broken).toEqual([]);
    if (message === undefined || hasFormed) return;
    expect(message).toContain("--replicas=0");
    world.changeWorkload({ ...world.workload.object, spec: { ...world.workload.object.spec, replicas: 0 } });
    for (const name of /delete pvc ([^`]*)/.exec(message)[1].split(" ")) world.volumes.deleteClaim(name);
    world.timeline.advance(10_000);
    await scenario.once(config());
    scenario.verify();
  });
  await fc.assert(property, searchParameters(90));
}, 3_600_000);
