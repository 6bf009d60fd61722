import { Failure } from "../../../../../engine/ports";
import { plainSpec, Scenario } from "../../../../simulation/world";

/** Defragments 1.5 GiB. With `endsAfterMs`, the first attempt ends unfinished. */
async function defragment(liveness: string, endsAfterMs?: number) {
  const config = { pod: { liveness }, rollout: { stepTimeout: "10m" } };
  const scenario = await Scenario.settled(plainSpec(3, config));
  const { databases, timeline } = scenario.world;
  databases.write(1500);
  if (endsAfterMs) {
    const failure = new Failure("no-answer", "socket hang up");
    const unfinished = () => new Promise<void>((_, reject) => timeline.after(endsAfterMs, () => reject(failure)));
    Object.assign(databases, { defragment: () => Reflect.deleteProperty(databases, "defragment") && unfinished() });
  }
  return scenario.once(plainSpec(3, { ...config, maintenance: { defragment: "1" } }));
}

test.each([
  ["read", true],
  ["leader", true],
  ["process", false],
])("with %s, the preview warns of a large database: %s", async (liveness, warns) => {
  const { preview } = await defragment(liveness);
  expect(JSON.stringify(preview).includes("the liveness probe kills")).toBe(warns);
});

test("a defragmentation that outlasts the probe for a leader is not repeated", async () => {
  await expect(defragment("leader", 130_000)).rejects.toThrow(/did not finish.*settings\.defragmentAtStart/);
});

test.each([
  ["leader", 20_000],
  ["process", 130_000],
])("with %s, one that ends after %d ms is repeated", async (liveness, ms) => {
  const { planned, recorded } = await defragment(liveness, ms);
  expect(recorded).toEqual(planned);
});
