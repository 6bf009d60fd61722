import "../../../simulation/world/quick";
import { Scenario, tlsSpec } from "../../../simulation/world";

test("the last operation has both halves of a CA rotation, and nothing of the update before", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  const tls = { issuerRef: { name: "ca-b", kind: "Issuer" } };
  const { planned } = await scenario.once(tlsSpec(3, { tls }));
  const { steps, restarts, durationMs } = scenario.state.dynamic.outputs("rollout");
  expect(steps).toEqual(planned);
  expect(restarts.map(({ pass }) => pass)).toEqual([...Array(3).fill("widen"), ...Array(3).fill("settle")]);
  expect(durationMs).toBeGreaterThanOrEqual(restarts.reduce((sum, each) => sum + each.durationMs, 0));
  await scenario.once(tlsSpec(3, { tls, rollout: { restart: "now" } }));
  expect(scenario.state.dynamic.outputs("rollout").restarts).toHaveLength(3);
});
