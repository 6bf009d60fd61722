import "../../../simulation/world/hosts/commands";
import { type HostGoal, HostsScenario } from "../../../simulation/world/hosts/scenario";

/** A machine is dead while its host is removed and the cluster goes from one goal to the other. */
async function afterAbsence(ordinal: number, from: HostGoal, to: HostGoal): Promise<HostsScenario> {
  const scenario = new HostsScenario(3, [20]);
  const machine = scenario.world.machines[ordinal];
  await scenario.until(from);
  machine.awayUntil = Infinity;
  await scenario.until({ ...from, hosts: [1] });
  await scenario.until({ ...to, hosts: [1] });
  machine.awayUntil = 0;
  return scenario;
}

test("a host that returns gets the present certificates before it joins, and not in a later step", async () => {
  const goal = { ca: "a", serial: 2 };
  const scenario = await afterAbsence(0, { ca: "a" }, goal);
  const { plan } = await scenario.preview(goal);
  // The other two get the names of the new hosts.
  expect(plan.flatMap((step) => /certificate (\w+)/.exec(step)?.[1] ?? [])).toEqual(["server", "peer"]);
  expect(await scenario.attempts(goal, 1)).toEqual(["succeeded"]);
  scenario.verify();
});

describe.each([0, 2])("the host db-%i is refused until it is cleaned up, if it has missed", (ordinal) => {
  test.each([
    ["the addition of TLS", {}, { ca: "a" }],
    ["a CA rotation", { ca: "a" }, { ca: "b" }],
    ["the removal of TLS", { ca: "a" }, {}],
  ])("%s", async (_, from, to) => {
    const scenario = await afterAbsence(ordinal, from, to);
    await expect(scenario.preview(to)).rejects.toThrow(`etcd:hosts[db-${ordinal}]: still has the files of a previous`);
    scenario.world.machines[ordinal].reimage();
    // The invariants have objected to the files on the dead machine.
    scenario.invariants.broken.length = 0;
    expect(await scenario.attempts(to, 1)).toEqual(["succeeded"]);
    scenario.verify();
  });
});
