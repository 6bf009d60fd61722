import "./world/quick";
import { plainSpec, Scenario, tlsSpec } from "./world";

const rollout = { stepTimeout: "60s" };
const [plain, tls] = [plainSpec(3, { rollout }), tlsSpec(3, { rollout })];
const HOUR_MS = 3_600_000;

const CLOSURES = [
  ["quota", "ResourceQuota team"],
  ["policy", "'freeze' denied"],
  ["cordon", "node node is cordoned"],
  ["taint", "taint maintenance"],
  ["budget", "db and platform"],
] as const;

test.each(CLOSURES)(
  "a %s refuses the preview by name, and one update finishes after its end",
  async (closure, name) => {
    const scenario = await Scenario.settled(plain);
    scenario.world.room.close(closure, HOUR_MS);
    await expect(scenario.once(tls)).rejects.toMatchObject({ name: "Refusal", message: expect.stringContaining(name) });
    expect(scenario.invariants.evictions).toEqual([]);
    scenario.world.room.open();
    await scenario.once(tls);
    scenario.checkReached(tls);
    scenario.verify();
  },
);

test.each(CLOSURES)("a %s that comes after the first restart stops no further member", async (closure, name) => {
  const scenario = await Scenario.settled(plain);
  const { world, invariants, faults } = scenario;
  faults.onCall = () => {
    const [first] = invariants.evictions;
    const isBack = world.pods.some(
      (pod) => pod.name === first && pod.revision === world.workload.observed.revision && pod.ready,
    );
    if (isBack) world.room.close(closure, HOUR_MS);
  };
  const printed = expect.stringMatching(new RegExp(`ETCD_RESTART_BLOCKED.*${name}`));
  await expect(scenario.once(tls)).rejects.toMatchObject({ printed });
  expect(invariants.evictions).toHaveLength(1);
  expect(world.pods.filter(({ ready }) => ready)).toHaveLength(3);
  scenario.verify();
});

test("the invariant fails if a member is stopped all the same", async () => {
  const scenario = await Scenario.settled(plain);
  scenario.world.room.close("cordon", HOUR_MS);
  const skipping = plainSpec(3, { rollout: { ...rollout, restart: "1", skipChecks: ["nodes"] } });
  await expect(scenario.once(skipping)).rejects.toThrow(/The previous pod template has not helped/);
  expect(scenario.invariants.broken).toEqual([expect.stringContaining("although its next pod meets a cordon")]);
});

test("a member whose new pod does not start comes back, and the revert restarts no other", async () => {
  const scenario = await Scenario.settled(plain);
  const broken = plainSpec(3, { rollout, pod: { volumes: [{ name: "settings", configMap: { name: "gone" } }] } });
  scenario.world.configMaps.set("gone", { metadata: { name: "gone" }, data: {} });
  scenario.faults.onCall = () => scenario.invariants.evictions.length > 0 && scenario.world.configMaps.delete("gone");
  await expect(scenario.once(broken)).rejects.toThrow("the previous pod template again, and all members serve");
  await scenario.once(plain);
  expect(new Set(scenario.invariants.evictions).size).toBe(1);
  scenario.checkReached(plain);
  scenario.verify();
});

test("a second budget does not keep the update from bringing a member back", async () => {
  const scenario = await Scenario.settled(plain);
  const { world, invariants } = scenario;
  const broken = plainSpec(3, { rollout, pod: { volumes: [{ name: "settings", configMap: { name: "gone" } }] } });
  world.configMaps.set("gone", { metadata: { name: "gone" }, data: {} });
  scenario.faults.onCall = () =>
    invariants.evictions.length > 1 && world.configMaps.delete("gone") && world.room.close("budget", HOUR_MS);
  await expect(scenario.once(broken)).rejects.toThrow("the previous pod template again, and all members serve");
  await expect(scenario.once(plain)).rejects.toThrow("the PodDisruptionBudgets db and platform select");
  expect(world.pods.filter(({ ready }) => ready)).toHaveLength(3);
  world.room.open();
  await scenario.once(plain);
  scenario.checkReached(plain);
});
