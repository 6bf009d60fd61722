import "../../simulation/world/quick";
import "../../simulation/world/hosts/commands";
import { runningUpdate, withLease } from "../../../engine/cluster";
import { plainSpec, Scenario, tlsSpec } from "../../simulation/world";
import { HostsScenario } from "../../simulation/world/hosts/scenario";
import { preview } from "../../simulation/world/program";

const RUNNING = expect.stringContaining("another update is running (runner/7)");

test.each([
  ["without TLS", plainSpec()],
  ["with TLS", tlsSpec()],
])("a preview %s warns once while another update holds the Lease", async (_, spec) => {
  const { faults, state, world } = await Scenario.settled(spec);
  await faults.run(async (ports) => {
    const warnings = async () => (await preview(ports, spec, state)).warnings;
    await withLease(ports, spec, "runner/7", async () => expect(await warnings()).toEqual([RUNNING]));
    expect(await warnings()).toEqual([]);
    await withLease(ports, spec, "runner/7", async () => {
      // As after the holder was killed.
      world.timeline.advance(16_000);
      expect(await warnings()).toEqual([]);
    });
  });
});

test("the lock on hosts names its holder, too", async () => {
  const scenario = new HostsScenario(3, []);
  await scenario.until({});
  const { spec } = scenario.request({});
  await scenario.faults.run(spec, undefined, async (ports) => {
    expect(await withLease(ports, spec, "runner/7", () => runningUpdate(ports, spec))).toBe("runner/7");
    expect(await runningUpdate(ports, spec)).toBeUndefined();
  });
});
