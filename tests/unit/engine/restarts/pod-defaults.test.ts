import "../../../simulation/world/quick";
import { killEverywhere, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const delays = ({ world }) =>
  world.pods.map(({ template }) => template.spec.containers[0].lifecycle?.preStop.sleep.seconds ?? 0);

/** Its template and state are those that earlier releases leave. */
async function withoutDelay(spec) {
  const scenario = new Scenario(spec);
  const none = jest.spyOn(require("../../../../manifests"), "podDefaultsFor").mockReturnValue(undefined);
  await scenario.until(spec);
  none.mockRestore();
  return scenario;
}

test.each([
  [undefined, 2],
  [0, 0],
  [10, 10],
])("with pod.shutdownDelaySeconds %s, new members keep serving for %i s", async (shutdownDelaySeconds, seconds) => {
  expect(delays(await Scenario.settled(plainSpec(1, { pod: { shutdownDelaySeconds } })))).toEqual([seconds]);
});

test.each([
  [undefined, ["etcd-await-address"]],
  [[{ name: "own", image: "own" }], ["own"]],
])("with the init containers %j, etcd is not the first container to start", async (initContainers, names) => {
  const spec = plainSpec(1, { pod: { initContainers, shutdownDelaySeconds: 0 } });
  const scenario = await Scenario.settled(spec);
  expect(scenario.world.pods[0].template.spec.initContainers.map(({ name }) => name)).toEqual(names);
  expect((await scenario.once(spec)).preview.changed).toEqual([]);
});

test("an upgrade of Kubernetes to a release whose hooks can sleep is no change", async () => {
  const scenario = new Scenario(plainSpec());
  scenario.world.release = 29;
  await scenario.until(plainSpec());
  scenario.world.release = 30;
  expect((await scenario.once(plainSpec())).preview.changed).toEqual([]);
  expect(delays(scenario)).toEqual([0, 0, 0]);
});

test("a delay is refused where hooks cannot sleep", async () => {
  const scenario = new Scenario(plainSpec());
  scenario.world.release = 29;
  await expect(scenario.once(plainSpec(3, { pod: { shutdownDelaySeconds: 5 } }))).rejects.toThrow(
    "needs Kubernetes 1.30 or later, and this cluster runs 1.29",
  );
});

describe("members that run without the default delay", () => {
  const issuer = (name, more = {}) => tlsSpec(3, { tls: { issuerRef: { kind: "Issuer", name }, ...more } });

  test("show no change", async () => {
    const { preview } = await (await withoutDelay(tlsSpec())).once(tlsSpec());
    expect(preview.changed).toEqual([]);
  });

  test.each([
    ["a rotation", issuer("ca-a", { rotate: "1" }), 0, [0, 0, 0]],
    ["scaling out", tlsSpec(5), 0, [0, 0, 0, 0, 0]],
    ["a rolling restart", tlsSpec(3, { rollout: { restart: "1" } }), 3, [2, 2, 2]],
    ["another CA", issuer("ca-b"), 6, [2, 2, 2]],
    ["removing TLS", plainSpec(), 6, [2, 2, 2]],
  ])("get it only with restarts that are due anyway: %s", async (_, spec, restarts, after) => {
    const scenario = await withoutDelay(tlsSpec());
    await scenario.until(spec);
    await scenario.checkQuiet(spec);
    scenario.verify();
    expect([scenario.invariants.evictions.length, delays(scenario)]).toEqual([restarts, after]);
  });

  test("are not restarted by the revert of an update that has not reached them", async () => {
    await killEverywhere(async (kill) => {
      const scenario = await withoutDelay(plainSpec());
      scenario.disturb([kill]);
      const asked = await scenario.until(plainSpec(3, { rollout: { restart: "1" } }), { to: plainSpec() });
      await scenario.checkQuiet(asked);
      scenario.verify();
      const { evictions } = scenario.invariants;
      if (!asked.rollout.restart) expect(evictions).toHaveLength(2 * new Set(evictions).size);
      return scenario;
    });
  }, 60_000);
});
