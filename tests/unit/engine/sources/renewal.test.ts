import { Scenario, tlsSpec } from "../../../simulation/world";
import type { CertificateObject } from "../../../simulation/world/cert-manager";

/**
 * cert-manager renews the certificates by itself. The kubelet brings the Secrets to the pods up to a minute and a half
 * later.
 */
async function renewed(scenario: Scenario): Promise<void> {
  const { certManager, timeline } = scenario.world;
  for (const live of certManager.certificates.values()) {
    const object = structuredClone(live) as CertificateObject;
    object.status.conditions.push({ type: "Issuing", status: "True" });
    certManager.replaceStatus(object);
  }
  timeline.advance(10_000);
}

test("an update does nothing about a renewal that the kubelet has not brought to the members yet", async () => {
  const spec = tlsSpec();
  const scenario = await Scenario.settled(spec);
  const before = scenario.world.certManager.secrets.get("db-server-cert")?.certificate;
  await renewed(scenario);
  expect(scenario.world.certManager.secrets.get("db-server-cert")?.certificate).not.toBe(before);
  const { planned, recorded } = await scenario.once(spec);
  expect([...planned, ...recorded]).toEqual([]);
  scenario.verify();
});

test("but no CA is dropped before every member serves its renewed certificate", async () => {
  const spec = tlsSpec();
  const scenario = await Scenario.settled(spec);
  const other = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
  const { planned, recorded } = await scenario.once(other);
  expect(recorded).toEqual(planned);
  expect(recorded).toContain("wait until every member serves its new certificates");
  scenario.verify();
});
