import type { HostFault } from "./faults";
import type { HostGoal, HostsScenario } from "./scenario";

export const BACKED_UP: HostGoal = { ca: "a", backup: true };

/** The value that a message tells the operator to set. */
const advised = (key: string, message: string) => new RegExp(`${key} to ([\\w./-]*\\w)`).exec(message)?.[1];

/**
 * Updates until one succeeds, and sets what the messages advise. `revert`: the first update that is killed is followed by one
 * of the previous config. Returns the config of the last update.
 */
async function follow(scenario: HostsScenario, goal: HostGoal, faults: HostFault[], revert: boolean) {
  scenario.disturb(faults);
  let asked = goal;
  let reverts = revert;
  for (let attempt = 0; attempt < 2 * faults.length + 4; attempt++) {
    const { edits } = scenario.faults;
    const [ending] = await scenario.attempts(asked, 1);
    if (ending === "succeeded" && edits === scenario.faults.edits) {
      scenario.faults.end();
      await scenario.until(asked);
      await scenario.checkQuiet(asked);
      return asked;
    }
    const recover = advised("rollout.recover", ending);
    if (ending === "killed" && reverts) [asked, reverts] = [BACKED_UP, false];
    else if (recover) asked = { ...BACKED_UP, recover };
    else if (ending !== "killed" && scenario.faults.killsAlone)
      scenario.invariants.fail(`an update failed although nothing went wrong: ${ending}`);
  }
  scenario.invariants.fail(`the asked state was not reached: ${scenario.failures.at(-1)}`);
}

/** Two of three hosts lose their data. Whatever happens then, the cluster gets every write that the third has. */
export async function recoverOnHosts(scenario: HostsScenario, faults: HostFault[], revert = false) {
  const { world, invariants } = scenario;
  const choice = faults[0]?.choice ?? 0;
  world.data.matters = true;
  world.timeline.advance(10_000);
  const survivor = world.machines[choice % 3];
  for (const machine of world.machines)
    if (machine !== survivor) world.loseDisk(machine, (choice + machine.ordinal) % 4 < 2);
  const writes = world.data.of(world.member(survivor)).history[0];
  await follow(scenario, { ...BACKED_UP, recover: survivor.name }, faults, revert);
  const { history } = world.data.base;
  if (history[0] !== writes) invariants.fail(`the cluster has ${history[0]} of ${writes} writes`);
  return scenario;
}

/** One host has a snapshot. The judge of copies sees to it that the data which it replaces is saved. */
export async function restoreOnHosts(scenario: HostsScenario, faults: HostFault[], revert = false) {
  const { world, invariants } = scenario;
  world.data.matters = true;
  world.timeline.advance(10_000);
  const restore = world.machines[(faults[0]?.choice ?? 0) % world.machines.length].data.save("");
  world.timeline.advance(10_000);
  const last = await follow(scenario, { ...BACKED_UP, restore }, faults, revert);
  const isDeclined = scenario.failures.some((failure) => failure.includes("No later update acts on this value"));
  const isReverted = revert && scenario.failures.includes("killed");
  const isDue = scenario.faults.killsAlone ? !isReverted : last?.restore && !isDeclined;
  if (isDue && world.data.base.origin !== restore) invariants.fail(`the cluster has other data than ${restore}`);
  return scenario;
}
