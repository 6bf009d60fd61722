import "./world/quick";
import { Failure } from "../../engine/ports";
import { plainSpec, Scenario, tlsSpec } from "./world";
import { Stack } from "./world/data";
import { SimulatedEtcd } from "./world/etcd-port";
import { GitOpsStory } from "./world/gitops";
import { damageData, damagedMembers, repairData } from "./world/hashes";

/* A member whose data differs, in the operations that only Kubernetes has, and together with other faults. */

afterEach(() => jest.restoreAllMocks());

const idsOf = ({ raft }) => raft.members.map(({ id }) => id);
const leaderOf = ({ raft }) => raft.leader.name;
const followersOf = ({ raft }) => raft.members.filter((member) => member !== raft.leader).map(({ name }) => name);
const differs = (name) => `the data of ${name} differs`;

test.each([
  ["grow", { replicas: 5 }],
  ["move to another StorageClass", { storage: { class: "fast" } }],
])("the cluster does not %s until the odd member is replaced", async (_, change) => {
  const stack = await Stack.running();
  const { world } = stack;
  const metadata = { name: "fast" };
  world.surroundings.set("StorageClass/fast", { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata });
  const [ids, odd] = [idsOf(world), leaderOf(world)];
  damageData(world, odd);
  await expect(stack.preview(change)).rejects.toThrow(differs(odd));
  expect([(await stack.up(change)).error, idsOf(world)]).toEqual([expect.stringContaining(differs(odd)), ids]);
  stack.commits.pop();
  await stack.succeed({ replace: odd });
  expect((await stack.succeed(change)).recorded).not.toEqual([]);
  expect(damagedMembers(world)).toEqual([]);
});

test("no member joins or leaves a migration while one differs", async () => {
  const moving = (removeOld) => plainSpec(3, { migrate: { statefulSet: "old", ...(removeOld && { removeOld }) } });
  for (const removeOld of [false, true]) {
    const scenario = new Scenario(moving(false), { old: 3 });
    const { world } = scenario;
    world.timeline.advance(30_000);
    if (removeOld) await scenario.once(moving(false));
    const [ids, odd] = [idsOf(world), removeOld ? "db-1" : "old-1"];
    damageData(world, odd);
    await expect(scenario.once(moving(removeOld))).rejects.toThrow(differs(odd));
    expect(idsOf(world)).toEqual(ids);
    if (removeOld) await scenario.once(plainSpec(3, { migrate: moving(true).migrate, rollout: { replace: odd } }));
    else {
      repairData(world, odd);
      await scenario.once(moving(true));
    }
    expect([damagedMembers(world), idsOf(world).length]).toEqual([[], 3]);
  }
});

test("a learner is not promoted if the leader's data went bad while its stage was in review", async () => {
  const story = await GitOpsStory.running({}, { pipeline: "argo" });
  const { world } = story;
  const odd = leaderOf(world);
  story.rejects = () => {
    if (world.raft.members.length === 4) damageData(world, odd);
    return false;
  };
  await expect(story.update({ replicas: 4 })).rejects.toThrow(differs(odd));
  expect(world.raft.voters).toHaveLength(3);
  story.rejects = () => false;
  await expect(story.update({})).rejects.toThrow(`rollout.replace: ${odd}`);
  await story.update({ rollout: { replace: odd } });
  expect([damagedMembers(world), idsOf(world).length]).toEqual([[], 3]);
});

test("a lost member is rebuilt from the one that the user chooses, if the other two differ", async () => {
  const stack = await Stack.running();
  const { world } = stack;
  const [odd, good, lost] = [leaderOf(world), ...followersOf(world)];
  damageData(world, odd);
  stack.harm("lost", Number(lost.at(-1)));
  const { error } = await stack.up({ replace: lost });
  expect(error).toContain(`To keep the data of ${good}, set etcd:rollout.replace: ${lost}/from-${good}.`);
  await stack.succeed({ replace: `${lost}/from-${good}` });
  expect(damagedMembers(world)).toEqual([odd]);
  await stack.succeed({ replace: odd });
  expect(damagedMembers(world)).toEqual([]);
});

test("a new member that may have copied from another than the chosen one starts over", async () => {
  const stack = await Stack.running();
  const { world } = stack;
  const [good, odd, replaced] = [leaderOf(world), ...followersOf(world)];
  damageData(world, odd, 1);
  damageData(world, replaced, 2);
  const { addLearner } = SimulatedEtcd.prototype;
  jest.spyOn(SimulatedEtcd.prototype, "addLearner").mockImplementationOnce(function (...call) {
    world.raft.moveLeader(world.raft.members.find(({ name }) => name === odd));
    return addLearner.apply(this, call);
  });
  expect((await stack.up({ replace: `${replaced}/from-${good}` })).error).toContain("Run the update again");
  world.raft.moveLeader(world.raft.members.find(({ name }) => name === good));
  await stack.succeed();
  expect([damagedMembers(world), world.raft.voters.length]).toEqual([[odd], 3]);
});

test("a replacement stops if the leader's data goes bad during the copy, and starts over from the chosen member", async () => {
  const stack = await Stack.running();
  const { world } = stack;
  const [odd, good, replaced] = [leaderOf(world), ...followersOf(world)];
  const { addLearner } = SimulatedEtcd.prototype;
  jest.spyOn(SimulatedEtcd.prototype, "addLearner").mockImplementationOnce(function (...call) {
    damageData(world, odd);
    return addLearner.apply(this, call);
  });
  expect((await stack.up({ replace: replaced })).error).toContain(`${replaced}/from-${good}`);
  await stack.succeed({ replace: `${replaced}/from-${good}` });
  expect([damagedMembers(world), world.raft.voters.length]).toEqual([[odd], 3]);
});

test.each(["db-0", "db-1", "db-2"])(
  "%s does not lead while others are defragmented, if its data differs",
  async (odd) => {
    const stack = await Stack.running();
    const { world } = stack;
    damageData(world, odd);
    const leaders = [];
    jest.spyOn(stack.scenario.invariants, "defragmenting").mockImplementation(() => void leaders.push(leaderOf(world)));
    await stack.succeed({ defragment: "1" });
    expect(leaders).toHaveLength(3);
    expect(leaders).not.toContain(odd);
  },
);

test("two odd members of five are replaced in turn, and neither is copied from", async () => {
  const stack = await Stack.running({ replicas: 5 });
  const { world } = stack;
  const [second, first] = [leaderOf(world), followersOf(world)[0]];
  for (const name of [first, second]) damageData(world, name);
  await stack.succeed({ replace: first });
  expect(damagedMembers(world)).toEqual([second]);
  await stack.succeed({ replace: second });
  expect(damagedMembers(world)).toEqual([]);
});

test("a restore is a way out if all members differ, and keeps the data of each", async () => {
  const stack = await Stack.running();
  const restore = stack.snapshot();
  for (const ordinal of [0, 1, 2]) damageData(stack.world, `db-${ordinal}`, ordinal + 1);
  const start = jest.spyOn(stack.world.jobs, "start");
  await stack.succeed({ restore });
  const jobs = start.mock.calls.map(([job]) => JSON.stringify(job));
  const sourceOf = (suffix) =>
    /endpoints=http:..(db-\d)/.exec(jobs.find((job) => job.includes(`-before-restore${suffix}.db`)))[1];
  expect(["", "-db-1", "-db-2"].map(sourceOf)).toEqual(["db-0", "db-1", "db-2"]);
  expect(damagedMembers(stack.world)).toEqual([]);
  await stack.verifyHealthy();
});

describe("a database that takes seconds to hash", () => {
  /** Returns, for each hash, whether its member was the leader. */
  function slowDown(world) {
    const { hash, status } = SimulatedEtcd.prototype;
    const led = [];
    jest.spyOn(SimulatedEtcd.prototype, "status").mockImplementation(async function (...call) {
      return { ...(await status.apply(this, call)), size: 4e9 };
    });
    jest.spyOn(SimulatedEtcd.prototype, "hash").mockImplementation(function (address, ...rest) {
      led.push(address.pod === leaderOf(world));
      world.timeline.advance(4000);
      return hash.call(this, address, ...rest);
    });
    return led;
  }

  test("is never hashed by the leader, which would renew no leases meanwhile", async () => {
    const story = await GitOpsStory.running();
    const { world } = story;
    const led = slowDown(world);
    const transfers = jest.spyOn(world.raft, "moveLeader");
    await story.update({ replicas: 4 }, { isPreview: true });
    expect([led, transfers.mock.calls]).toEqual([[false, false], []]);
    await story.update({});
    expect([led.length, transfers.mock.calls.length]).toEqual([5, 1]);
    await story.update({ rollout: { restart: "1" } });
    await story.update({ rollout: { restart: "1" }, replicas: 2 });
    expect([idsOf(world).length, led.includes(true)]).toEqual([2, false]);
    story.verify();
  });

  test.each(["follower", "leader"])("has its odd %s named and replaced", async (role) => {
    const story = await GitOpsStory.running();
    const { world } = story;
    const [leader, led] = [leaderOf(world), slowDown(world)];
    const odd = role === "leader" ? leader : followersOf(world)[0];
    damageData(world, odd);
    await expect(story.update({})).rejects.toThrow(differs(odd));
    expect(leaderOf(world)).toBe(leader);
    await story.update({ rollout: { replace: odd } });
    expect([damagedMembers(world), led.includes(true)]).toEqual([[], false]);
  });

  test("is not hashed around a rolling restart, but by the next scheduled update", async () => {
    const story = await GitOpsStory.running();
    const { world } = story;
    const led = slowDown(world);
    damageData(world, "db-1");
    await story.update({ rollout: { restart: "1" } });
    expect(led).toEqual([]);
    await expect(story.update({ rollout: { restart: "1" } })).rejects.toThrow(differs("db-1"));
  });

  test("is compared by the hashes of its last compaction, for a day", async () => {
    const story = await GitOpsStory.running();
    const { world } = story;
    slowDown(world);
    const { storage } = SimulatedEtcd.prototype;
    const compaction = { revision: 1n, at: world.timeline.now() };
    jest.spyOn(SimulatedEtcd.prototype, "storage").mockImplementation(async function (...call) {
      return { ...(await storage.apply(this, call)), compaction };
    });
    const preload = jest.spyOn(SimulatedEtcd.prototype, "preload");
    await story.update({});
    expect(preload).not.toHaveBeenCalled();
    damageData(world, "db-1");
    await expect(story.update({})).rejects.toThrow(differs("db-1"));
    repairData(world, "db-1");
    preload.mockClear();
    world.timeline.advance(24 * 3600_000);
    await story.update({});
    expect(preload).toHaveBeenCalledTimes(3);
  });

  test("is hashed only from memory", async () => {
    const story = await GitOpsStory.running();
    const { world } = story;
    const led = slowDown(world);
    const fromDisk = async () => world.timeline.advance(400_000);
    const preload = jest.spyOn(SimulatedEtcd.prototype, "preload").mockImplementationOnce(fromDisk);
    await story.update({});
    expect([preload.mock.calls.length, led.length]).toEqual([4, 3]);
    preload.mockImplementation(fromDisk);
    await expect(story.update({})).rejects.toThrow("Give the members enough memory");
    expect(led).toHaveLength(3);
    preload.mockRestore();
    await story.update({});
  });

  test("is copied to a lost member from the chosen one", async () => {
    const stack = await Stack.running();
    const { world } = stack;
    const [odd, good, lost] = [leaderOf(world), ...followersOf(world)];
    const led = slowDown(world);
    damageData(world, odd);
    stack.harm("lost", Number(lost.at(-1)));
    await stack.succeed({ replace: `${lost}/from-${good}` });
    expect([damagedMembers(world), led.includes(true)]).toEqual([[odd], false]);
  });
});

test("members that cannot be compared keep their data, and fail the scheduled job", async () => {
  const story = await GitOpsStory.running();
  const ids = idsOf(story.world);
  jest.spyOn(SimulatedEtcd.prototype, "hash").mockRejectedValue(new Failure("no-answer", "too slow"));
  for (const config of [{}, { rollout: { replace: "db-1" } }, { replicas: 1 }])
    await expect(story.update(config)).rejects.toThrow("could not be compared: too slow");
  expect(idsOf(story.world)).toEqual(ids);
});

test("a member that cannot hash its data can be replaced", async () => {
  const stack = await Stack.running();
  const [broken] = stack.world.raft.members;
  const { hash } = SimulatedEtcd.prototype;
  jest.spyOn(SimulatedEtcd.prototype, "hash").mockImplementation(async function (address, ...rest) {
    if (address.pod === broken.name && stack.world.raft.members.includes(broken))
      throw new Failure("no-answer", "hangs");
    return hash.call(this, address, ...rest);
  });
  await stack.succeed({ replace: broken.name });
  expect(idsOf(stack.world)).not.toContain(broken.id);
});

test.each([
  [["db-0"], /db-1\.db-pods/, false],
  [["db-0", "db-1"], /db-0\.db-pods/, true],
])("the snapshot before an update displaces no good one if %j differ", async (odd, source, isKept) => {
  const saved = { backup: { schedule: "0 3 * * *", before: true, retention: { count: 2 } } };
  const scenario = await Scenario.settled(plainSpec(3, saved));
  for (const [index, name] of odd.entries()) damageData(scenario.world, name, index + 1);
  await scenario.once(tlsSpec(3, saved));
  const job = JSON.stringify(scenario.world.jobs.before);
  expect(job).toMatch(source);
  expect([job.includes("-unconfirmed.db"), job.includes("$old")]).toEqual([isKept, !isKept]);
});
