import { bootstrapName, type EtcdSpec, trustBundleName } from "../../../../config";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

/** Somebody deletes a ConfigMap that members need to start. The next update restores it, and ends. */

const spec = tlsSpec(3);
const rotated = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, rotate: "1" } });

function rekeyCa({ world: { certManager } }: Scenario): void {
  certManager.rekey(certManager.issuers.get("Issuer/ca-a")!);
}

function restartOne({ world }: Scenario): void {
  world.deletePod([...world.pods][0]!);
  world.timeline.advance(60_000);
}

describe("the trust bundle was deleted", () => {
  const RESTORED = "trust bundle: add CN=ca-a";

  test.each<[string, EtcdSpec, (scenario: Scenario) => void]>([
    ["and nothing else has changed", spec, () => {}],
    ["and the issuer's CA has a new key", spec, rekeyCa],
    [
      "the CA has a new key, and one certificate was renewed with it",
      spec,
      (scenario) => {
        rekeyCa(scenario);
        scenario.world.certManager.renew("db-client-cert");
      },
    ],
    ["and TLS is removed", plainSpec(3), () => {}],
  ])("%s", async (_, wanted, change) => {
    const scenario = await Scenario.settled(spec);
    change(scenario);
    scenario.world.configMaps.delete(trustBundleName(spec));
    const { planned, recorded } = await scenario.once(wanted);
    expect(planned[0]).toBe(RESTORED);
    expect(recorded[0]).toBe(RESTORED);
    scenario.checkReached(wanted);
    scenario.verify();
  });

  test("and a member that restarted since does not start without it", async () => {
    const scenario = await Scenario.settled(spec);
    rekeyCa(scenario);
    scenario.world.configMaps.delete(trustBundleName(spec));
    restartOne(scenario);
    await scenario.once(spec);
    scenario.checkReached(spec);
    scenario.verify();
  });
});

test("the bootstrap settings were deleted, and a member does not start without them during a rotation", async () => {
  const scenario = await Scenario.settled(spec);
  scenario.world.configMaps.delete(bootstrapName(spec));
  restartOne(scenario);
  await scenario.once(rotated);
  scenario.checkReached(rotated);
  scenario.verify();
});
