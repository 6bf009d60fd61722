import "../../../simulation/world/quick";
import { Refusal } from "../../../../engine/cluster";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { needMemory } from "../../../simulation/world/mistakes";
import { Deployment } from "../../../simulation/world/pulumi";
import { addSecret, fromSecret, withoutObjects } from "../scheduling/pod-objects-setup";

const memory = (limit) => ({ resources: { limits: { memory: limit } } });

test.each(["rollout", "trustBundle"])("the preview of %s fails if the program creates no objects", async (kind) => {
  const { world, faults, state } = await Scenario.settled(tlsSpec());
  withoutObjects(world, "absent");
  const spec = tlsSpec(3, { pod: { serviceAccountName: "absent" }, tls: { issuerRef: { name: "ca-b" } } });
  const inputs = { spec, owner: OWNER, createsNoObjects: true };
  const checked = faults.run((ports) => new Deployment(ports, state.dynamic, true).declare(kind, inputs));
  await expect(checked).rejects.toThrow(Refusal);
  await expect(checked).rejects.toThrow('etcd:pod.serviceAccountName = "absent"');
});

test.each([
  ["adds TLS", plainSpec(), tlsSpec(3, fromSecret("absent"))],
  ["removes members", plainSpec(5), plainSpec(3, fromSecret("absent"))],
])("an update that also %s changes nothing", async (_, from, to) => {
  const scenario = await Scenario.settled(from);
  const { world } = scenario;
  const parts = () => [world.workload.applied, ...world.configMaps.values(), world.raft.members.length];
  const before = parts();
  await expect(scenario.once(to)).rejects.toThrow("there is no such Secret");
  expect(parts()).toEqual(before);
});

test("a new cluster gets no workload", async () => {
  const spec = plainSpec(3, fromSecret("absent"));
  const scenario = new Scenario(spec);
  await expect(scenario.once(spec)).rejects.toThrow("there is no such Secret");
  expect(scenario.world.workload).toBeUndefined();
});

test("a repair fails on what its new template names, and not on what the old one does", async () => {
  const scenario = await Scenario.settled(plainSpec());
  const { world } = scenario;
  addSecret(world, "deleted");
  await scenario.once(plainSpec(3, { ...memory("1Gi"), ...fromSecret("deleted") }));
  world.secrets.delete("deleted");
  needMemory(world, ["db-0", "db-1", "db-2"], "2Gi");
  const before = world.workload.applied;
  const keeping = plainSpec(3, { ...memory("4Gi"), ...fromSecret("deleted") });
  await expect(scenario.once(keeping)).rejects.toThrow("there is no such Secret");
  expect(world.workload.applied).toBe(before);
  const corrected = plainSpec(3, memory("4Gi"));
  await scenario.once(corrected);
  scenario.checkReached(corrected);
});
