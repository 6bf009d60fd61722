import "./world/quick";
import type { EtcdSpec } from "../../config";
import { givenSpec, ownCaSpec, plainSpec, Scenario, tlsSpec } from "./world";

// The world fails every update that writes an object without its `commonMetadata`: see world/conventions.ts.

const of = (team: string | undefined, spec: EtcdSpec): EtcdSpec =>
  team ? { ...spec, commonMetadata: { labels: { team }, annotations: { contact: team } } } : spec;

async function reach(scenario: Scenario, spec: EtcdSpec) {
  const before = scenario.invariants.evictions.length;
  const { planned, recorded, preview } = await scenario.once(spec);
  scenario.checkReached(spec);
  await scenario.checkQuiet(spec, 1);
  scenario.verify();
  return {
    planned,
    recorded,
    predicted: preview.cost?.restarts,
    restarts: scenario.invariants.evictions.length - before,
  };
}

test("every source of certificates labels all that it creates", async () => {
  const scenario = await Scenario.settled(of("db", plainSpec()));
  const other = tlsSpec(3, { tls: { issuerRef: { name: "ca-b" } } });
  for (const spec of [tlsSpec(), other, ownCaSpec(), givenSpec(), plainSpec()]) await reach(scenario, of("db", spec));
});

test.each([
  ["a new member", plainSpec(4), "db-3"],
  ["a replacement", plainSpec(3, { rollout: { replace: "db-1" } }), "db-1"],
  [
    "a restore",
    plainSpec(3, { backup: { schedule: "@daily", restore: { snapshot: "db-20260101T030000Z.db" } } }),
    "db-2",
  ],
])("%s gets a claim with the labels that came after the claim template", async (_, spec, member) => {
  const scenario = await Scenario.settled(plainSpec());
  await reach(scenario, of("db", plainSpec()));
  const create = jest.spyOn(scenario.world.volumes, "create");
  await reach(scenario, of("db", spec));
  expect(create.mock.calls.map(([{ metadata }]) => [metadata.name, metadata.labels.team])).toContainEqual([
    `data-${member}`,
    "db",
  ]);
});

test.each([
  ["tls.ca", ownCaSpec()],
  ["tls.secrets", givenSpec()],
])("with %s, setting, changing and removing it reaches the kept objects, and reissues nothing", async (_, spec) => {
  const scenario = await Scenario.settled(spec);
  const { world } = scenario;
  const secrets = () => spec.tls!.certificates.map(({ secretName }) => world.certManager.secrets.get(secretName)!);
  const before = secrets().map(({ certificate }) => certificate);
  for (const team of ["db", "data", undefined]) {
    const { planned, recorded, ...counts } = await reach(scenario, of(team, spec));
    expect(recorded).toEqual(planned);
    expect(counts).toEqual({ predicted: 3, restarts: 3 });
    for (const { metadata } of [world.lease!, ...world.configMaps.values(), ...secrets().map(({ object }) => object)])
      expect([metadata.name, metadata.labels?.team, metadata.annotations?.contact]).toEqual([
        metadata.name,
        team,
        team,
      ]);
  }
  expect(secrets().map(({ certificate }) => certificate)).toEqual(before);
});

test("a label that moves from pod.labels restarts no member", async () => {
  const scenario = await Scenario.settled(plainSpec(3, { pod: { labels: { a: "1", b: "2" } } }));
  const moved = plainSpec(3, { pod: { labels: { a: "1" } }, commonMetadata: { labels: { b: "2" } } });
  expect(await reach(scenario, moved)).toMatchObject({ predicted: 0, restarts: 0 });
});
