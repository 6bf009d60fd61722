import "./world/hosts/commands";
import "./world/quick";
import { BACKED_UP } from "./world/hosts/restoring";
import { type HostGoal, HostsScenario } from "./world/hosts/scenario";

const REFUSAL = /systemd would stop patroni.service along with etcd, because patroni.service has Requires=etcd.service/;

async function running(goal: HostGoal, required: number[]) {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until(goal);
  scenario.world.data.matters = goal.backup === true;
  scenario.world.timeline.advance(10_000);
  const { machines } = scenario.world;
  for (const ordinal of required) machines[ordinal].isRequired = true;
  return { scenario, machines, disturbances: () => machines.map((machine) => machine.disturbances) };
}

describe("a unit that requires the member's", () => {
  test.each<[string, HostGoal, HostGoal]>([
    ["a setting", {}, { snapshotCount: 5000 }],
    ["another user", {}, { more: { user: "kv" } }],
    ["adding TLS", {}, { ca: "a" }],
    ["a CA rotation", { ca: "a" }, { ca: "b" }],
    ["the removal of its host", {}, { hosts: [0, 1] }],
    ["the replacement of its member", {}, { more: { rollout: { replace: "db-2" } } }],
    ["a restore", BACKED_UP, BACKED_UP],
  ])("stops %s before any change, until it only wants it", async (change, from, goal) => {
    const { scenario, machines, disturbances } = await running(from, [2]);
    const to = change === "a restore" ? { ...goal, restore: machines[0].data.save("") } : goal;
    const state = () => [machines.map(({ content }) => content), scenario.world.raft.members.map(({ id }) => id)];
    const before = state();
    expect(await scenario.attempts(to, 1)).toEqual([expect.stringMatching(REFUSAL)]);
    expect(state()).toEqual(before);

    machines[2].isRequired = false;
    expect(await scenario.attempts(to, 1)).toEqual(["succeeded"]);
    expect(disturbances()).toEqual([0, 0, 0]);
    scenario.verify();
  });

  test.each<[string, HostGoal, HostGoal]>([
    ["an idle update", { ca: "a" }, { ca: "a" }],
    ["a renewal", { ca: "a" }, { ca: "a", serial: 2 }],
    ["the removal of another host", {}, { hosts: [0, 1] }],
    ["the replacement of another member", {}, { more: { rollout: { replace: "db-2" } } }],
  ])("does not stop %s", async (_, from, to) => {
    const { scenario, disturbances } = await running(from, [0, 1]);
    await scenario.preview(to, Boolean(to.ca));
    expect(await scenario.attempts(to, 1)).toEqual(["succeeded"]);
    expect(disturbances()).toEqual([0, 0, 0]);
  });

  test.each<[string, HostGoal, HostGoal]>([
    ["TLS", {}, { ca: "a" }],
    ["another CA", { ca: "a" }, { ca: "b" }],
    ["a setting", { ca: "a" }, { ca: "a", serial: 2, snapshotCount: 5000 }],
  ])("stops a preview that does not know the certificates yet, if they come with %s", async (_, from, to) => {
    const { scenario } = await running(from, [1]);
    await expect(scenario.preview(to, true)).rejects.toThrow(REFUSAL);
  });

  test("keeps running if it was added during the update, and so do all members", async () => {
    const { scenario, machines, disturbances } = await running({}, []);
    for (const machine of machines) {
      const run = machine.run.bind(machine);
      machine.run = (command) => {
        const answer = run(command);
        if (command[0] === "activate") for (const each of machines) each.isRequired = true;
        return answer;
      };
    }
    expect(await scenario.attempts({ snapshotCount: 5000 }, 1)).toEqual([expect.stringMatching(REFUSAL)]);
    expect(disturbances()).toEqual([0, 0, 0]);
    expect(machines.map(({ pod }) => pod?.ready)).toEqual([true, true, true]);
  });
});
