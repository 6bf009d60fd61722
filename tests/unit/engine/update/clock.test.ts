import type { EtcdSpec } from "../../../../config";
import { SystemClock } from "../../../../engine/adapters/system-clock";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/** A cluster that matches its spec, and a machine whose clock is ahead. */
async function settled(spec: EtcdSpec, aheadMs: number): Promise<Scenario> {
  const scenario = await Scenario.settled(spec);
  scenario.world.clockOffset = aheadMs;
  return scenario;
}

test.each([
  ["200 days ahead", 200 * DAY],
  ["200 days behind", -200 * DAY],
])(
  "a clock that is %s: no certificate is reissued, no member restarts, and the error names the clock",
  async (_, aheadMs) => {
    const scenario = await settled(tlsSpec(), aheadMs);
    const { certManager } = scenario.world;
    const [issued, evictions] = [certManager.written, scenario.invariants.evictions.length];
    await expect(scenario.once(tlsSpec())).rejects.toThrow(/the clock of this machine is 288000 minutes/);
    expect(certManager.written).toBe(issued);
    expect(scenario.invariants.evictions).toHaveLength(evictions);
    scenario.verify();
  },
);

test("adding TLS is refused on a machine whose clock is behind, and works when the clock is right", async () => {
  const scenario = await settled(plainSpec(), -HOUR);
  await expect(scenario.once(tlsSpec())).rejects.toThrow(
    /^etcd:tls: the update issues certificates, but the clock of this machine is 60 minutes behind/,
  );
  expect(scenario.world.certManager.written).toBe(0);
  scenario.world.clockOffset = 0;
  await scenario.until(tlsSpec());
  scenario.verify();
});

test("an update that issues nothing is not refused if the clock is behind, but later than the start of the certificates", async () => {
  const scenario = await settled(tlsSpec(), -HOUR);
  scenario.world.timeline.advance(2 * HOUR);
  const { preview } = await scenario.once(tlsSpec(3, { rollout: { restart: "1" } }));
  expect(preview.notes).toContainEqual(expect.stringContaining("the clock of this machine is 60 minutes behind"));
  scenario.verify();
});

test("with a clock that is three minutes behind, the preview says so, and adding TLS waits before any restart", async () => {
  const scenario = await settled(plainSpec(), -180_000);
  const { world } = scenario;
  const [start, before] = [world.now(), scenario.invariants.evictions.length];
  const push = jest.spyOn(scenario.invariants.evictions, "push");
  const evictedAfter: number[] = [];
  push.mockImplementation((...all) => {
    evictedAfter.push(world.now() - start);
    return Array.prototype.push.apply(scenario.invariants.evictions, all);
  });
  const { preview } = await scenario.once(tlsSpec());
  expect(preview.notes).toContainEqual(expect.stringContaining("the clock of this machine is 3 minutes behind"));
  expect(scenario.invariants.evictions).toHaveLength(before + 6);
  expect(evictedAfter[0]).toBeGreaterThanOrEqual(179_000);
  scenario.verify();
});

describe("the time against which certificates are checked", () => {
  test("is the API server's if the clocks differ", () => {
    const theirs = Date.now() - 10 * DAY;
    expect(new SystemClock(() => theirs).now()).toBe(theirs);
  });

  test("is this machine's if they agree within seconds, or if the server does not tell the time", () => {
    const clock = (serverTime?: () => number | undefined) => Math.abs(new SystemClock(serverTime).now() - Date.now());
    expect(clock(() => Date.now() - 2000)).toBeLessThan(1000);
    expect(clock(() => undefined)).toBeLessThan(1000);
    expect(clock()).toBeLessThan(1000);
  });
});
