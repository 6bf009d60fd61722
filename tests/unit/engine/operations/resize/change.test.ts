import { previewRollout, runRollout } from "../../../../../engine/update";
import { EngineKilled, OWNER, plainSpec, Scenario, tlsSpec } from "../../../../simulation/world";

const spec = (replicas: number) => plainSpec(replicas, { rollout: { stepTimeout: "60s" } });

/** The message of the refused preview; otherwise its plan. */
async function preview(scenario: Scenario, from: number, to: number): Promise<string> {
  const request = { spec: spec(to), owner: OWNER };
  return scenario.faults
    .run((ports) => previewRollout(ports, request, spec(from)))
    .then(
      ({ plan }) => plan.join("\n"),
      (error: Error) => error.message,
    );
}

test("a member that is down can leave, but none can join while one is down", async () => {
  const scenario = await Scenario.settled(spec(5));
  const { world } = scenario;
  world.loseVolume(world.pods[4]!);
  world.timeline.advance(20_000);
  expect(await preview(scenario, 5, 7)).toMatch(
    /db-4: is not ready.*added or removed while the cluster is not healthy/,
  );
  await scenario.once(spec(3));
  scenario.checkReached(spec(3));
  scenario.verify();
});

test("no member leaves while one that stays is down", async () => {
  const scenario = await Scenario.settled(spec(5));
  const { world } = scenario;
  world.loseVolume(world.pods[1]!);
  world.timeline.advance(20_000);
  expect(await preview(scenario, 5, 3)).toMatch(/db-1: is not ready.*not healthy/);
});

test("volumes of members that have left are refused, and new members start once they are deleted", async () => {
  const scenario = await Scenario.settled(spec(3));
  await scenario.until(spec(1));
  expect(await preview(scenario, 1, 3)).toContain("(`kubectl -n data delete pvc data-db-1 data-db-2`)");
  // An update without preview changes nothing, either.
  const request = { spec: spec(3), owner: OWNER };
  await expect(scenario.faults.run((ports) => runRollout(ports, request, spec(1)))).rejects.toThrow(
    "delete pvc data-db-1",
  );
  expect(scenario.world.raft.members).toHaveLength(1);
  for (const ordinal of [1, 2]) scenario.world.volumes.delete(ordinal);
  await scenario.until(spec(3));
  scenario.verify();
});

test("a learner of somebody else is refused, because etcd would not accept another one", async () => {
  const scenario = new Scenario(spec(3), { learner: 1 });
  await scenario.until(spec(3));
  expect(await preview(scenario, 3, 5)).toMatch(/etcd allows only 1 .*: db-1 is already a learner.*member promote a1/);
});

test("members are not added or removed while nobody answers", async () => {
  const scenario = await Scenario.settled(spec(3));
  const { world } = scenario;
  for (const pod of world.pods.slice(1)) Object.assign(world.member(pod)!, { process: undefined });
  world.raft.changed();
  expect(await preview(scenario, 3, 5)).toMatch(/only while the others answer.*scaled the StatefulSet by hand/);
});

test("while a member joins, another one without data stays out", async () => {
  const scenario = await Scenario.settled(spec(3));
  const { world } = scenario;
  scenario.disturb([{ kind: "kill-after", at: "apply StatefulSet db" }]);
  await expect(scenario.once(spec(4))).rejects.toThrow(EngineKilled);
  world.loseVolume(world.pods[1]!);
  world.timeline.advance(20_000);
  expect(world.pods[1]?.trouble).toContain(`couldn't find local name "db-1"`);
  expect(scenario.invariants.broken).toEqual([]);
});

test("a StatefulSet that somebody has scaled is scaled back, also in an update that changes TLS", async () => {
  const scenario = await Scenario.settled(spec(3));
  const { world } = scenario;
  const scale = (replicas: number) => {
    const object = structuredClone(world.workload!.object);
    object.spec.replicas = replicas;
    world.applyWorkload(object);
    world.timeline.advance(20_000);
  };
  scale(5);
  await scenario.once(spec(3));
  scenario.checkReached(spec(3));
  scenario.verify();
  const issued = (name, more = {}) => tlsSpec(3, { tls: { issuerRef: { name }, ...more } });
  for (const wanted of [spec(3), issued("ca-a"), issued("ca-b"), issued("ca-b", { rotate: "1" }), spec(3)]) {
    world.raft.moveLeader(world.raft.members[0]);
    scale(2);
    const { planned, recorded } = await scenario.once(wanted);
    expect(planned).toContain("scale the StatefulSet back from 2 to 3 pods, one for each member");
    expect(recorded).toEqual(planned);
    scenario.checkReached(wanted);
    scenario.verify();
  }
}, 60_000);

test("a cluster that the stack does not know is taken over with the members that it has", async () => {
  const scenario = await Scenario.settled(spec(3));
  const request = { spec: spec(5), owner: OWNER };
  await expect(scenario.faults.run((ports) => previewRollout(ports, request))).rejects.toThrow(
    /the running cluster has 3 members. Set it to 3 to adopt the cluster/,
  );
});
