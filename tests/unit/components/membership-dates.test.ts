import "../../simulation/world/quick";
import { Failure } from "../../../engine/ports";
import { Scenario, tlsSpec } from "../../simulation/world";
import { Deployment } from "../../simulation/world/pulumi";

test("an update whose read of the dates is cut off reads them again", async () => {
  const { faults, state } = await Scenario.settled(tlsSpec());
  const { trust } = state.dynamic.outputs("membership");
  const outputs = await faults.run((ports) => {
    const error = new Failure("unreached", "Unreachable");
    const views = [{ ...ports, kube: { ...ports.kube, get: () => Promise.reject(error) } }, ports];
    const run = new Deployment({ ...ports, view: () => views.shift() }, state.dynamic, false);
    return run.declare("membership", { spec: tlsSpec(), rolloutCompletedAt: "later" });
  });
  expect(trust).toContainEqual(expect.stringMatching(/^server/));
  expect(outputs.trust).toEqual(trust);
}, 30_000);
