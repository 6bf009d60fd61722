import "./world/quick";
import { plainSpec, Scenario, tlsSpec } from "./world";
import { preview } from "./world/program";

const HOUR_MS = 3_600_000;

const CHANGES = {
  "a restart": (rollout) => tlsSpec(3, { rollout: { ...rollout, restart: "1" } }),
  "a new CA": (rollout) => tlsSpec(3, { rollout, tls: { issuerRef: { name: "ca-b" } } }),
};

const look = ({ faults, state }: Scenario, spec) => faults.run((ports) => preview(ports, spec, state));
const warningOf = (name: string) => expect.stringContaining(`etcd:rollout.skipChecks has \`${name}\``);

describe.each(Object.entries(CHANGES))("before %s", (_, specOf) => {
  test.each([
    ["policy", "admission"],
    ["quota", "quota"],
    ["cordon", "nodes"],
    ["budget", "eviction"],
  ] as const)("the refusal for a %s names `%s`, and only that makes it a warning", async (closure, name) => {
    const scenario = await Scenario.settled(tlsSpec());
    scenario.world.room.close(closure, HOUR_MS);
    await expect(look(scenario, specOf({ skipChecks: ["objects"] }))).rejects.toThrow(`add \`${name}\` to`);
    expect((await look(scenario, specOf({ skipChecks: [name] }))).warnings).toContainEqual(warningOf(name));
  });
});

test.each(["quota", "admission"])(
  "`%s` skips the sum of the quota, and the dry run, for a new cluster",
  async (name) => {
    const scenario = new Scenario(plainSpec());
    scenario.world.room.close("quota", HOUR_MS);
    await expect(look(scenario, plainSpec())).rejects.toThrow("add `quota` to");
    const { warnings } = await look(scenario, plainSpec(3, { rollout: { skipChecks: [name] } }));
    expect(warnings).toEqual([warningOf(name), warningOf(name)]);
  },
);

test("a prediction that is wrong holds up no eviction once it is skipped", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const { room } = scenario.world;
  for (const closure of ["policy", "quota", "cordon"] as const) room.close(closure, HOUR_MS);
  room.refusal = () => undefined;
  const spec = CHANGES["a new CA"]({ skipChecks: ["admission", "nodes"] });
  await scenario.once(spec);
  scenario.checkReached(spec);
  scenario.verify();
});
