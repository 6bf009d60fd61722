import { chainsTo } from "../../../../engine/x509";
import { Scenario, tlsSpec } from "../../../simulation/world";
import { ownCaSpec } from "../../../simulation/world/specs";

const from = (name: string, rotationPolicy: string, tls = {}) =>
  tlsSpec(1, {
    tls: {
      issuerRef: { name, kind: "Issuer" },
      certificates: [{ alias: "server", privateKey: { rotationPolicy } }],
      ...tls,
    },
  });

const REFUSAL =
  /tls.certificates\[server\].privateKey.rotationPolicy = "Never": would have .* sign the old key.*Set it to Always/s;

function rekey({ world: { certManager } }: Scenario): void {
  certManager.rekey(certManager.issuers.get("Issuer/ca-a")!);
}

test.each([
  ["another issuer", from("ca-a", "Never"), "ca-b", () => {}],
  ["another source", ownCaSpec(1), "ca-a", () => {}],
  ["a new CA behind the issuer", from("ca-a", "Never"), "ca-a", rekey],
])("%s does not sign a kept key, and the advice works", async (_, before, issuer, happens) => {
  const scenario = await Scenario.settled(before);
  happens(scenario);
  await expect(scenario.once(from(issuer, "Never"))).rejects.toThrow(REFUSAL);
  expect(scenario.invariants.evictions).toEqual([]);
  await scenario.once(from(issuer, "Always"));
  const restarts = scenario.invariants.evictions.length;
  expect(restarts).toBeGreaterThan(0);
  await scenario.once(from(issuer, "Never"));
  expect(scenario.invariants.evictions).toHaveLength(restarts);
});

test("a paused rotation can be rolled back to a config that keeps its keys", async () => {
  const scenario = await Scenario.settled(from("ca-a", "Never"));
  await scenario.once(from("ca-b", "Always", { pauseCAChange: true }));
  await scenario.once(from("ca-a", "Never"));
  const { secrets, issuers } = scenario.world.certManager;
  const { authority } = issuers.get("Issuer/ca-a")!;
  expect(chainsTo(secrets.get("db-server-cert")!.certificate, authority.certificate)).toBe(true);
});
