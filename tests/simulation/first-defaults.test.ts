import "./world/hosts/commands";
import "./world/quick";
import { plainSpec, Scenario, search, tlsSpec } from "./world";
import { HostsScenario } from "./world/hosts/scenario";
import { DEFAULTS } from "./world/specs";

/* Every other file runs with `defaults: 2`. Configs without the key must keep working. */

DEFAULTS.defaults = undefined;

test("the specs of this file have the first defaults", () => {
  const { defaults, service, pod } = plainSpec();
  expect([defaults, service?.stableEndpoints, pod?.liveness]).toEqual([undefined, undefined, undefined]);
});

test(
  "changes of TLS and of the template under faults",
  () => search("first-defaults", ["add", "remove", "reissue", "rotate", "template"], false, 45),
  3_600_000,
);

test("a running cluster takes defaults: 2 and gives it up, with one restart of each member", async () => {
  const scenario = await Scenario.settled(tlsSpec());
  for (const spec of [tlsSpec(3, { defaults: 2 }), tlsSpec()]) {
    const { planned, recorded, outcome } = await scenario.once(spec);
    expect([recorded, outcome.restarts.length]).toEqual([planned, 3]);
    scenario.checkReached(spec);
    await scenario.checkQuiet(spec, 1);
  }
  scenario.verify();
});

test("hosts add TLS, change the CA, take defaults: 2, and remove TLS", async () => {
  const scenario = new HostsScenario(3, []);
  for (const goal of [{}, { ca: "a" }, { ca: "b" }, { ca: "b", more: { defaults: 2 } }, {}]) {
    await scenario.until(goal);
    await scenario.checkQuiet(goal);
  }
  scenario.verify();
  expect(scenario.failures).toEqual([]);
}, 60_000);
