import "./world/quick";
import { trustBundleName } from "../../config";
import { givenSpec, ownCaSpec, plainSpec, Scenario, tlsSpec } from "./world";
import { refresh } from "./world/program";

const SOURCES = { "no TLS": plainSpec(), "an issuer": tlsSpec(), "tls.ca": ownCaSpec(), "tls.secrets": givenSpec() };
const IDENTITY = "identity ";

const refreshed = ({ faults, state }: Scenario) => faults.run((ports) => refresh(ports, state));

/** What no work on the state may change: which members were restarted, and the certificates in use. */
function inUse({ world, invariants }: Scenario): unknown {
  const leaves = [...world.certManager.secrets].map(([name, { certificate }]) => [name, certificate]);
  return structuredClone({ leaves, restarted: invariants.evictions });
}

describe.each(Object.entries(SOURCES))("a cluster with %s", (_, spec) => {
  let scenario: Scenario;
  beforeEach(async () => {
    scenario = await Scenario.settled(spec);
  });

  test("pulumi state delete: the next update restores the resources, one or all", async () => {
    const { resources } = scenario.state.dynamic;
    const before = inUse(scenario);
    const all = [...resources.keys()].filter((key) => key !== IDENTITY);
    for (const deleted of [...all.map((key) => [key]), all]) {
      for (const key of deleted) resources.delete(key);
      await scenario.once(spec);
      expect([...resources.keys()]).toEqual(expect.arrayContaining(all));
      await scenario.checkQuiet(spec);
    }
    expect(inUse(scenario)).toEqual(before);
  });

  test("pulumi state delete of Identity: the next update is refused, and says how to take the cluster over", async () => {
    scenario.state.dynamic.resources.delete(IDENTITY);
    await expect(scenario.once(spec)).rejects.toThrow(
      /belongs to .*, a stack of the same name with another state.* set etcd:adopt/,
    );
  });

  test("pulumi refresh: nothing is left to do", async () => {
    const before = inUse(scenario);
    await refreshed(scenario);
    await scenario.checkQuiet(spec);
    expect(inUse(scenario)).toEqual(before);
  });
});

test("pulumi refresh after somebody deleted the trust bundle: the next update restores it", async () => {
  const spec = tlsSpec();
  const scenario = await Scenario.settled(spec);
  const before = inUse(scenario);
  const { configMaps } = scenario.world;
  configMaps.delete(trustBundleName(spec));
  await refreshed(scenario);
  expect(scenario.state.trust).toBeUndefined();
  await scenario.once(spec);
  expect(configMaps.has(trustBundleName(spec))).toBe(true);
  await scenario.checkQuiet(spec);
  expect(inUse(scenario)).toEqual(before);
});

test("pulumi state delete of the resources of tls.ca: members trust the new CA before it signs", async () => {
  const spec = ownCaSpec();
  const scenario = await Scenario.settled(spec);
  scenario.state.ownCa.forget(undefined);
  const { planned, recorded } = await scenario.once(spec);
  expect(planned.filter((step) => step.includes("restart"))).toHaveLength(6);
  expect(recorded).toEqual(planned);
  await scenario.checkQuiet(spec);
});
