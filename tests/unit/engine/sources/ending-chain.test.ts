import { readCertificateLifetimes, trustExpiryNote, trustOutputs } from "../../../../engine/checks";
import { Cluster } from "../../../../engine/cluster";
import { ANY_NAME, Scenario, tlsSpec } from "../../../simulation/world";

const DAY = 86_400_000;
const spec = tlsSpec(1, { tls: { issuerRef: { name: "ca-a" }, ...ANY_NAME } });
const reissues = (steps: string[]) => steps.filter((step) => step.startsWith("reissue"));

async function below(type: "ca" | "vault", days: number) {
  const scenario = new Scenario(spec);
  const issuer = scenario.world.certManager.issuers.get("Issuer/ca-a")!;
  const end = new Date(scenario.world.now() + days * DAY);
  const mid = issuer.authority.intermediate("mid", { notAfter: end });
  Object.assign(issuer, { type, habits: { signsWith: mid } });
  await scenario.until(spec);
  return { scenario, issuer, mid, end };
}

describe.each(["ca", "vault"] as const)("an intermediate of a %s issuer that expires before the leaves", (type) => {
  test("ends the trust, and causes no reissue until it is renewed", async () => {
    const { scenario, end } = await below(type, 5);
    const { planned, recorded } = await scenario.once(spec);
    expect(recorded).toEqual(planned);
    expect(reissues(recorded)).toEqual([]);
    await scenario.faults.run(async (ports) => {
      const cluster = new Cluster(ports, spec);
      expect((await trustOutputs(cluster)).trustHoldsUntil).toBe(end.toISOString());
      const note = trustExpiryNote(await readCertificateLifetimes(cluster), ports.clock.now());
      expect(note).toEqual({ needsMore: true, text: expect.stringContaining("intermediate CA CN=mid") });
    });
  });

  test.each(["the same", "another"])("is replaced once after a renewal with %s key, without a restart", async (key) => {
    const { scenario, issuer, mid } = await below(type, 5);
    const root = issuer.authority;
    issuer.habits = { signsWith: key === "another" ? root.intermediate("mid") : mid.renewed({}, root) };
    await scenario.once(spec);
    for (const { secretName } of spec.tls!.certificates)
      expect(scenario.world.certManager.secrets.get(secretName)?.certificate).toContain(
        issuer.habits.signsWith!.certificate,
      );
    expect(scenario.invariants.evictions).toEqual([]);
    expect((await scenario.once(spec)).planned).toEqual([]);
    scenario.verify();
  });
});

test("an issuer is not asked while its intermediate lasts for more than 30 days", async () => {
  const { scenario } = await below("vault", 40);
  expect((await scenario.once(spec)).planned).toEqual([]);
});

test("an issuer that refuses to sign beyond its intermediate does not stop the update", async () => {
  const { scenario, issuer } = await below("vault", 5);
  issuer.habits!.denies = () => "beyond the expiration of the CA";
  const { recorded, warnings } = await scenario.once(spec);
  expect(warnings).toContainEqual(expect.stringMatching(/CN=mid expires on .* beyond the expiration/));
  expect(recorded[0]).toMatch(/^ask Issuer ca-a whether/);
  expect(reissues(recorded)).toEqual([]);
});

test("a trusted CA that only its issuer can show is replaced before it expires", async () => {
  const scenario = new Scenario(spec);
  Object.assign(scenario.world.certManager.issuers.get("Issuer/ca-a")!, { type: "vault", habits: { keepsKey: true } });
  await scenario.until(spec);
  scenario.world.passTime(340);
  expect((await scenario.once(spec)).recorded).toContain("trust bundle: add CN=ca-a (new certificate)");
  expect((await scenario.once(spec)).planned).toEqual([]);
  scenario.verify();
});
