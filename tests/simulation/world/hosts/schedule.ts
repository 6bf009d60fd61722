import * as fc from "fast-check";
import { durations } from "../schedule";
import type { HostFault, HostFaultKind } from "./faults";
import { BACKED_UP, recoverOnHosts, restoreOnHosts } from "./restoring";
import { type HostGoal, HostsScenario } from "./scenario";

export type HostChange =
  | "create"
  | "add"
  | "remove"
  | "another CA"
  | "other certificates"
  | "template"
  | "restart"
  | "grow"
  | "shrink"
  | "replace"
  | "most disks lost"
  | "recover"
  | "restore";

/** Everything that chance decides in one run. */
export interface HostSchedule {
  replicas: number;
  change: HostChange;
  /** Ask for the old state again after the first update that was killed. */
  revert?: boolean;
  durations?: number[];
  faults: HostFault[];
}

const CHANGES: Record<HostChange, [before: HostGoal | undefined, after: HostGoal]> = {
  create: [undefined, { ca: "a" }],
  add: [{}, { ca: "a" }],
  remove: [{ ca: "a" }, {}],
  "another CA": [{ ca: "a" }, { ca: "b" }],
  "other certificates": [{ ca: "a" }, { ca: "a", serial: 2 }],
  template: [{ ca: "a" }, { ca: "a", snapshotCount: 5000 }],
  restart: [{}, { snapshotCount: 5000 }],
  grow: [{ ca: "a", hosts: [1] }, { ca: "a" }],
  shrink: [{ ca: "a" }, { ca: "a", hosts: [1] }],
  replace: [{ ca: "a" }, { ca: "a" }],
  "most disks lost": [
    { ca: "a", hosts: [1] },
    { ca: "a", snapshotCount: 5000 },
  ],
  recover: [BACKED_UP, BACKED_UP],
  restore: [BACKED_UP, BACKED_UP],
};

const KINDS: Record<HostFaultKind, number> = {
  "kill-before": 3,
  "kill-after": 4,
  "lost-answer": 3,
  "host-away": 3,
  "hosts-away": 1,
  "service-crash": 3,
  "host-reboots": 2,
  "power-cut": 1,
  "disk-full": 2,
  "disk-lost": 3,
  "unit-edited": 1,
  "folder-deleted": 1,
  "link-cut": 2,
  "first-start-fails": 1,
  "leader-change": 2,
  "late-readiness": 1,
};

const fault: fc.Arbitrary<HostFault> = fc.record({
  kind: fc.oneof(
    ...Object.entries(KINDS).map(([name, weight]) => ({ weight, arbitrary: fc.constant(name as HostFaultKind) })),
  ),
  change: fc.integer({ min: 0, max: 60 }),
  call: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, { weight: 2, arbitrary: fc.integer({ min: 0, max: 60 }) }),
  choice: fc.nat({ max: 60 }),
});

export const hostSchedule: fc.Arbitrary<HostSchedule> = fc.record({
  replicas: fc.constantFrom(3, 3, 3, 1, 5),
  change: fc.constantFrom(...(Object.keys(CHANGES) as HostChange[])),
  revert: fc.boolean(),
  durations,
  faults: fc.array(fault, { minLength: 1, maxLength: 6 }),
});

/** Lives one schedule: a settled cluster, one change of it, and faults until it is carried out or reverted. */
export async function liveOnHosts({ replicas, change, revert, durations = [], faults }: HostSchedule) {
  const [before, after] = CHANGES[change];
  const isOfMachines = ["grow", "shrink", "replace", "most disks lost", "recover"].includes(change);
  const scenario = new HostsScenario(isOfMachines ? Math.max(replicas, 3) : replicas, durations);
  if (before?.hosts) await scenario.until({ ca: "a" });
  if (before) await scenario.until(before);
  if (change === "most disks lost") return loseMost(scenario, after, faults);
  if (change === "recover") return recoverOnHosts(scenario, faults, revert);
  if (change === "restore") return restoreOnHosts(scenario, faults, revert);
  if (change === "replace") loseOne(scenario, faults[0]?.choice ?? 0);
  const shrinks = change === "shrink" || (change === "grow" && revert);
  scenario.disturb(faults, before !== undefined && !shrinks);
  const asked = await scenario.until(after, revert ? before : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

function loseOne(scenario: HostsScenario, choice: number): void {
  const { world } = scenario;
  world.timeline.advance(10_000);
  world.loseDisk(world.machines[choice % 3]!, choice % 2 === 0);
  scenario.nameLostMember();
}

/** However often updates run, the members without data never begin: they would be a second cluster. */
async function loseMost(scenario: HostsScenario, goal: HostGoal, faults: HostFault[]) {
  const { world, invariants } = scenario;
  const choice = faults[0]?.choice ?? 0;
  // The ledger still names the hosts that the last update has added.
  await scenario.until({ ca: "a" });
  world.timeline.advance(10_000);
  const lost = world.machines.filter(({ ordinal }) => ordinal !== choice % 3);
  for (const machine of lost) world.loseDisk(machine, (choice + machine.ordinal) % 4 < 2);
  scenario.disturb(faults);
  const endings = await scenario.attempts(goal, faults.length + 1);
  scenario.faults.end();
  endings.push(...(await scenario.attempts(goal, 1)));
  if (endings.includes("succeeded") || !endings.at(-1)!.includes(`rollout.recover to db-${choice % 3} `))
    invariants.fail(`without a quorum, the updates have ended with: ${endings.join("; ")}`);
  if (lost.some(({ ordinal }) => world.volumes.dataOn(ordinal) !== undefined))
    invariants.fail("there are two clusters");
  return scenario;
}
