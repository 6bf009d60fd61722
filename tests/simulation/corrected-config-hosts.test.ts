import "./world/hosts/commands";
import "./world/quick";
import { type HostGoal, HostsScenario } from "./world/hosts/scenario";
import { killEverywhere } from "./world/killed";
import { crashFaulty, retire } from "./world/mistakes";
import { THINNING } from "./world/search";

const serving = ({ world }) => world.raft.members.filter((member) => world.available(member)).length;

const CHANGES = [
  ["nothing else", { ca: "a" }, { ca: "a" }],
  ["adding TLS", {}, { ca: "a" }],
  ["another CA", { ca: "a" }, { ca: "b" }],
  ["removing TLS", { ca: "a" }, {}],
];

async function repairs(scenario, goal) {
  expect(await scenario.attempts(goal, 1)).toEqual(["succeeded"]);
  await scenario.checkQuiet(goal);
  scenario.verify();
  expect(serving(scenario)).toBe(3);
}

async function repairsAsPreviewed(scenario: HostsScenario, goal: HostGoal): Promise<void> {
  const { steps } = await scenario.preview(goal);
  const { evictions } = scenario.invariants;
  const before = evictions.length;
  await repairs(scenario, goal);
  expect(steps.filter(({ kind }) => kind === "restart").map(({ member }) => member)).toEqual(evictions.slice(before));
}

test.each(CHANGES)("a unit that cannot start is taken back, with %s", async (_, from, to) => {
  const scenario = new HostsScenario(3, []);
  await scenario.until(from);
  const [error] = await scenario.attempts({ ...to, snapshotCount: 13 }, 1);
  expect(error).toMatch(/^db-\d cannot start: .*invalid flag\n.*\n.*the previous unit again/);
  expect(serving(scenario)).toBe(3);
  await repairs(scenario, to);
});

describe.each(CHANGES)("after a unit was taken back, with %s", (_, from, to) => {
  test.each([
    ["reverted", from],
    ["corrected", to],
  ])("the preview of the %s config lists the restarts that follow", async (_, goal) => {
    const scenario = new HostsScenario(3, []);
    await scenario.until(from);
    await scenario.attempts({ ...to, snapshotCount: 13 }, 1);
    await repairsAsPreviewed(scenario, goal);
  });
});

test.each([{}, { ca: "a" }])(
  "units from an earlier list of hosts are taken back, and a revert lists no further restart, with %j",
  async (tls) => {
    const scenario = new HostsScenario(4, []);
    const goal = { ...tls, hosts: [0, 1, 2] };
    await scenario.until(tls);
    await scenario.until(goal);
    expect(await scenario.attempts({ ...goal, snapshotCount: 13 }, 1)).toEqual([
      expect.stringContaining("previous unit again"),
    ]);
    expect(serving(scenario)).toBe(3);
    await repairsAsPreviewed(scenario, goal);
  },
);

describe.each([0, 15, 30])("all members crash after %i changes of an update", (change) => {
  test.each(CHANGES)("with %s, and the corrected config repairs them", async (_, from, to) => {
    const scenario = new HostsScenario(3, []);
    await scenario.until({ ...from, snapshotCount: 7 });
    scenario.disturb([{ kind: "kill-before", change, call: 0, choice: 0 }]);
    await scenario.attempts({ ...to, snapshotCount: 7 }, 1);
    scenario.disturb([]);
    scenario.world.kubelet.fatalFlags.add("--snapshot-count=7");
    crashFaulty(scenario.world);
    expect(serving(scenario)).toBe(0);
    await repairs(scenario, to);
  });
});

test("a first install with a wrong flag takes the correction", async () => {
  const scenario = new HostsScenario(3, []);
  expect(await scenario.attempts({ ca: "a", snapshotCount: 13 }, 1)).toEqual([expect.stringContaining("invalid flag")]);
  await repairs(scenario, { ca: "a" });
});

test.each([{}, { ca: "a" }])("the new member of a replacement takes the correction, with %j", async (goal) => {
  const scenario = new HostsScenario(3, []);
  await scenario.until(goal);
  scenario.world.loseDisk(scenario.world.machines[1], true);
  scenario.world.timeline.advance(60_000);
  scenario.nameLostMember();
  expect(await scenario.attempts({ ...goal, snapshotCount: 13 }, 1)).toEqual([expect.stringContaining("invalid flag")]);
  expect(scenario.world.raft.members.filter(({ isLearner }) => isLearner)).toHaveLength(1);
  await repairs(scenario, goal);
});

describe("members that run, and cannot reach each other", () => {
  async function cutOff(goal: HostGoal, replicas = 3): Promise<HostsScenario> {
    const scenario = new HostsScenario(replicas, []);
    await scenario.until({ ...goal, snapshotCount: 7 });
    retire(scenario.world, "--snapshot-count=7", "blind", []);
    expect(serving(scenario)).toBe(0);
    return scenario;
  }

  test.each(CHANGES)("get the corrected config, with %s", async (_, from, to) => {
    const scenario = await cutOff(from);
    await repairs(scenario, to);
    expect(scenario.invariants.evictions.slice(0, 3)).toEqual(["db-2", "db-1", "db-0"]);
  });

  test.each([
    ["is still wrong", 17, /run without a leader.*firewalls/, 3],
    ["cannot start", 13, /cannot start.*restored the previous unit/s, 6],
  ])("are told so if the config %s", async (_, snapshotCount, message, restarts) => {
    const scenario = await cutOff({ ca: "a" });
    expect(await scenario.attempts({ ca: "a", snapshotCount }, 1)).toEqual([expect.stringMatching(message)]);
    expect(scenario.invariants.evictions).toHaveLength(restarts);
    await repairsAsPreviewed(scenario, { ca: "a" });
  });

  test("keep running if the config is unchanged, and the preview says what to correct", async () => {
    const scenario = await cutOff({});
    const { warnings } = await scenario.preview({ snapshotCount: 7 });
    expect(warnings).toContainEqual(expect.stringMatching(/run without a leader.*firewalls.*etcd:extraArgs/));
    await scenario.attempts({ snapshotCount: 7 }, 1);
    expect(scenario.invariants.evictions).toEqual([]);
  });

  test("are repaired by the next update if one is killed anywhere", async () => {
    const changes = await killEverywhere(async (kill) => {
      const scenario = await cutOff({});
      scenario.disturb([kill]);
      await scenario.until({});
      scenario.verify();
      return scenario;
    }, THINNING);
    expect(changes).toBeGreaterThan(4);
  }, 120_000);
});
