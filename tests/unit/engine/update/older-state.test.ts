import { previewRollout } from "../../../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

describe("if an old config has no TLS but the cluster does, the preview shows that the update removes TLS", () => {
  test.each([
    ["without a state", undefined],
    ["with an equally old state", plainSpec(3)],
  ])("%s", async (_, previous) => {
    const scenario = await Scenario.settled(tlsSpec(3));
    const request = { spec: plainSpec(3), owner: OWNER };
    const preview = await scenario.faults.run((ports) => previewRollout(ports, request, previous));
    expect(preview.operation).toBe("remove");
    expect(preview.notes[0]).toMatch(/run TLS, which neither this config nor the stack's state has.*removes it/);
  });
});
