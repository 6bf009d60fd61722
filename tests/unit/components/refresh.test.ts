import "../../simulation/world/quick";
import { Scenario, tlsSpec } from "../../simulation/world";
import { Deployment } from "../../simulation/world/pulumi";

jest.setTimeout(30_000);

/** `then`: what Pulumi does next, in the same process. */
function changedByRefresh({ faults, state }: Scenario, then = async (_run: Deployment) => {}): Promise<string[]> {
  return faults.run(async (ports) => {
    const run = new Deployment(ports, state.dynamic, false);
    await run.refresh();
    await then(run);
    return [...run.changed.keys()];
  });
}

test.each([
  ["the creation", undefined],
  ["a rotation", { rotate: "1" }],
  ["another CA", { issuerRef: { name: "ca-b" } }],
])("a refresh after %s shows no change", async (_, change) => {
  const scenario = await Scenario.settled(tlsSpec());
  if (change) await scenario.once(tlsSpec(3, { tls: { issuerRef: tlsSpec().tls.issuerRef, ...change } }));
  expect(await changedByRefresh(scenario)).toEqual([]);
});

test("a refresh shows a trust bundle that somebody has changed, once", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  await scenario.faults.run(async ({ kube }) => {
    const bundle = await kube.get("v1", "ConfigMap", "data", "db-trust-bundle");
    await kube.apply({ ...bundle, data: { "ca.crt": bundle.data["ca.crt"].repeat(2) } });
  });
  expect(await changedByRefresh(scenario)).toEqual(["trustBundle"]);
  expect(await changedByRefresh(scenario)).toEqual([]);
});

test("an update after a refresh in the same process has its changes", async () => {
  const verify = (run) => run.declare("membership", { spec: tlsSpec(), rolloutCompletedAt: "later" });
  expect(await changedByRefresh(await Scenario.settled(tlsSpec()), verify)).toEqual(["membership"]);
});
