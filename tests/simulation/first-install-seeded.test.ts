import "./world/quick";
import { findCorrections } from "../../engine/driver/corrections";
import { clearLeftPlace } from "../../engine/operations/create";
import { OWNER, plainSpec, Scenario, tlsSpec } from "./world";
import { MigratingStack } from "./world/migrating-stack";
import { FIRST_MISTAKES } from "./world/mistakes";
import { up } from "./world/program";

const rollout = { stepTimeout: "1m" };
const SNAPSHOT = "db-20260101T030000Z.db";
const serving = ({ world }) => world.raft.members.filter((member) => world.available(member)).length;
const claimUid = ({ world }) => world.volumes.object("data-db-0")?.metadata.uid;

function restoring(more = {}, specOf = plainSpec) {
  return specOf(3, { rollout, backup: { schedule: "0 3 * * *", restore: { snapshot: SNAPSHOT } }, ...more });
}

function migrating(more = {}, specOf = plainSpec) {
  return specOf(3, { rollout, migrate: { statefulSet: "old" }, ...more });
}

async function forms(scenario, spec, members) {
  const result = await scenario.once(spec);
  scenario.checkReached(spec);
  await scenario.checkQuiet(spec, 1);
  expect([scenario.invariants.broken, serving(scenario)]).toEqual([[], members]);
  expect(result.recorded).toEqual(result.planned);
  return result.planned.filter((step) => !step.startsWith("ask Issuer"));
}

function seeded(scenario) {
  scenario.world.founding.withSeed();
  scenario.state.isReadable = true;
  scenario.world.surroundings.set("Service/db", { kind: "Service", metadata: { name: "db" } });
  return scenario;
}

describe("a first restore", () => {
  /** The update ends as soon as it has created the Job. */
  async function interruptTrial({ faults, state, world }, spec) {
    world.data.update = { spec, startedAt: world.now() };
    await new Promise((resolve, reject) => {
      const interrupted = (ports) => {
        const apply = async (object, options) => {
          const applied = await ports.kube.apply(object, options);
          return object.kind === "Job" && !options?.dryRun ? new Promise(resolve) : applied;
        };
        return up({ ...ports, kube: { ...ports.kube, apply } }, spec, state);
      };
      faults.run(interrupted).catch(reject);
    });
    world.timeline.advance(30_000);
  }

  test.each([
    ["class", plainSpec],
    ["size", tlsSpec],
  ])("with a wrong %s takes the correction after its trial was interrupted", async (name, specOf) => {
    const scenario = seeded(new Scenario(restoring({}, specOf)));
    const { world } = scenario;
    world.surroundings.set("StorageClass/absent", { kind: "StorageClass", metadata: { name: "absent" } });
    await interruptTrial(scenario, restoring(FIRST_MISTAKES[name], specOf));
    expect((await forms(scenario, restoring({}, specOf), 3)).slice(0, 2)).toEqual([
      "create the cluster again, because it has never formed",
      "delete PersistentVolumeClaim db-recovery, which never held a write",
    ]);
    expect(world.jobs.restored).toBe(SNAPSHOT);
  });

  test("with a wrong class takes the correction after its trial has timed out", async () => {
    const scenario = seeded(new Scenario(restoring()));
    await expect(scenario.once(restoring(FIRST_MISTAKES.class))).rejects.toThrow("No member was touched");
    await forms(scenario, restoring(), 3);
  });

  test("whose first member may have served keeps its volume, and the printed commands lead on", async () => {
    const scenario = seeded(new Scenario(restoring()));
    await expect(scenario.once(restoring(FIRST_MISTAKES.domain))).rejects.toThrow("db-1");
    const { world } = scenario;
    const before = claimUid(scenario);
    const { name, message } = await scenario.once(restoring()).catch((error) => error);
    expect([name, claimUid(scenario)]).toEqual(["Refusal", before]);
    expect(message).toMatch(/^etcd:clusterDomain.*clients may have written.*delete statefulset db`/);
    for (const pod of world.pods) world.deletePod(pod);
    world.workload = undefined;
    world.timeline.advance(10_000);
    world.jobs.delete(/delete job (\S+)/.exec(message)[1]);
    for (const claim of /delete pvc (.*?) --/.exec(message)[1].split(" ")) world.volumes.deleteClaim(claim);
    world.configMaps.delete(/delete configmap (\S+)`/.exec(message)[1]);
    const [, snapshot] = /backup.restore.snapshot: (\S+), which/.exec(message);
    await forms(scenario, restoring({ backup: { schedule: "0 3 * * *", restore: { snapshot } } }), 3);
  });
});

describe("a first migration", () => {
  async function failed(wrong, right = migrating()) {
    const stack = seeded(new MigratingStack(right, 3));
    await expect(stack.up(wrong)).rejects.toThrow();
    return stack;
  }
  const oldIds = ({ world }) => world.raft.members.filter(({ isOld }) => isOld).map(({ id }) => id);

  test.each([
    ["class", plainSpec],
    ["size", tlsSpec],
    ["domain", plainSpec],
  ])("with a wrong %s gets another learner, and the old members stay", async (name, specOf) => {
    const stack = await failed(migrating(FIRST_MISTAKES[name], specOf), migrating({}, specOf));
    const before = oldIds(stack);
    const planned = await forms(stack, migrating({}, specOf), 6);
    expect(planned.slice(0, 3)).toEqual([
      "stop the members, and create the cluster again, because it has never formed",
      "delete PersistentVolumeClaim data-db-0, which never held a write",
      expect.stringMatching(/remove db-0/),
    ]);
    expect(oldIds(stack)).toEqual(before);
  });

  test("with a wrong name leaves neither a learner nor a workload under that name", async () => {
    const wrong = migrating(FIRST_MISTAKES.class);
    const stack = await failed(wrong);
    const { world } = stack;
    const [before, right] = [oldIds(stack), { ...wrong, name: "right" }];
    const place = { name: "db", namespace: wrong.namespace, workload: wrong.workload };
    const state = { owner: OWNER, recorded: { names: [], uids: [] } };
    expect(await stack.faults.run((ports) => findCorrections(ports, { place }, right, state))).toMatchObject({
      formerService: "Service data/db-pods",
      seeded: { learner: world.member({ ordinal: 0 }).id },
    });
    await stack.faults.run((ports) => clearLeftPlace(ports, wrong, right, { owner: OWNER, holder: "update" }));
    expect([world.raft.members.map(({ id }) => id), world.workload, claimUid(stack)]).toEqual([
      before,
      undefined,
      undefined,
    ]);
  });

  test.each([1, 2, 3, 4])(
    "is corrected by the next update if the correction is killed after change %i",
    async (change) => {
      const stack = await failed(migrating(FIRST_MISTAKES.class));
      stack.disturb([{ kind: "kill-after", change, call: 0, choice: 0 }]);
      await stack.until(migrating());
      expect([stack.failures, stack.invariants.broken, serving(stack)]).toEqual([["killed"], [], 6]);
    },
  );

  test("whose first member votes keeps it, and the printed commands lead on", async () => {
    const stack = seeded(new MigratingStack(migrating(), 3));
    const { world } = stack;
    world.kubelet.memoryNeeds.set("db-1", "1Ti");
    const resources = { limits: { memory: "8Gi" } };
    await expect(stack.up(migrating({ resources }))).rejects.toThrow();
    const [before, right] = [claimUid(stack), migrating({ storage: { size: "9Gi" } })];
    const { name, message } = await stack.up(right).catch((error) => error);
    expect([name, claimUid(stack), serving(stack)]).toEqual(["Refusal", before, 4]);
    expect(message).toMatch(/^etcd:storage.size.*`pulumi destroy`/);
    await stack.destroy();
    world.timeline.advance(10_000);
    for (const claim of /delete pvc (.*?) --/.exec(message)[1].split(" ")) world.volumes.deleteClaim(claim);
    world.hadWorkload = false;
    await forms(stack, right, 6);
  });
});
