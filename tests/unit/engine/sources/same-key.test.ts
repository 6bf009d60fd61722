import { ownCaSpec, Scenario, tlsSpec } from "../../../simulation/world";

const spec = tlsSpec();

/**
 * A cluster some days after its creation, without an update since. Its CA is valid for a year and is renewed with the
 * same key.
 */
async function aged(days: number): Promise<Scenario> {
  const scenario = new Scenario(spec);
  scenario.world.certManager.issuers.get("Issuer/ca-a")!.habits = { keepsKey: true };
  await scenario.until(spec);
  scenario.world.passTime(days);
  return scenario;
}

const restartsOf = (steps: string[]) => steps.filter((step) => / restart db-\d$/.test(step));

describe("a CA that was renewed with the same key", () => {
  test("restarts no member while its old certificate is still valid for long", async () => {
    const scenario = await aged(300);
    expect(scenario.world.certManager.renewals).toBeGreaterThan(0);
    const { planned, recorded } = await scenario.once(spec);
    expect([planned, recorded]).toEqual([[], []]);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test("is replaced in one pass before its old certificate expires, and the plan names both certificates", async () => {
    const scenario = await aged(340);
    const { planned, recorded } = await scenario.once(spec);
    expect(recorded).toEqual(planned);
    expect(restartsOf(recorded)).toHaveLength(3);
    expect(recorded.filter((step) => step.startsWith("trust bundle"))).toEqual([
      "trust bundle: add CN=ca-a (new certificate)",
      expect.stringMatching(/^trust bundle: drop CN=ca-a \(old certificate, valid until \d{4}-\d\d-\d\d\)$/),
    ]);
    expect((await scenario.once(spec)).recorded).toEqual([]);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test("and whose old certificate has expired is repaired, because members refuse each other", async () => {
    const scenario = await aged(400);
    const { planned, recorded } = await scenario.once(spec);
    expect(restartsOf(planned)).toHaveLength(3);
    expect(recorded.filter((step) => step.startsWith("repair: restart"))).toHaveLength(3);
    expect(restartsOf(recorded)).toHaveLength(3);
    scenario.checkReached(spec);
    scenario.verify();
  });
});

test("the cluster's own CA is renewed in one pass, as planned", async () => {
  const own = ownCaSpec();
  const scenario = await Scenario.settled(own);
  scenario.state.ownCa.renewCa(own.tls);
  const { planned, recorded } = await scenario.once(own);
  expect(recorded).toEqual(planned);
  expect(restartsOf(recorded)).toHaveLength(3);
  scenario.checkReached(own);
  scenario.verify();
});
