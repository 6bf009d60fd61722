import * as fc from "fast-check";
import { Scenario } from "./scenario";
import type { Schedule } from "./schedule";
import { sizeSchedule } from "./sizes";
import { plainSpec, tlsSpec } from "./specs";

const SPECS = { plain: plainSpec, tls: tlsSpec };

/** A defragmentation, and what goes wrong meanwhile. */
export interface MaintenanceSchedule extends Pick<Schedule, "revert" | "budget" | "durations" | "faults"> {
  replicas: number;
  specs: keyof typeof SPECS;
  /** Whether the databases have reached their quota. */
  full: boolean;
}

/** Revisions of a mebibyte each: less than the quota of 2 GiB, or more. */
const REVISIONS = { some: 1500, tooMany: 3000 };

/** Lives one schedule: a cluster with much history, a defragmentation, and faults until it is carried out or reverted. */
export async function maintain(drawn: MaintenanceSchedule): Promise<Scenario> {
  const { replicas, specs, full, revert, budget, durations, faults } = drawn;
  const before = SPECS[specs](replicas);
  const after = SPECS[specs](replicas, { maintenance: { defragment: "1" } });
  const options = { ...(durations && { durations }), ...(budget !== undefined && { budget }) };
  const scenario = new Scenario(before, options);
  await scenario.until(before);
  scenario.world.databases.write(full ? REVISIONS.tooMany : REVISIONS.some);
  scenario.disturb(faults);
  // A full database needs the defragmentation, whatever people want meanwhile.
  const asked = await scenario.until(after, revert && !full ? { to: before, wavering: false } : undefined);
  if (asked === after) checkDefragmented(scenario);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  return scenario;
}

function checkDefragmented({ world, invariants }: Scenario): void {
  const { databases, raft } = world;
  if (databases.alarms.size > 0) invariants.fail("after success an alarm is raised");
  for (const member of raft.members.filter(({ process }) => process)) {
    const { size, sizeInUse } = databases.of(member);
    if (size > sizeInUse) invariants.fail(`after success the database of ${member.name} is not defragmented`);
  }
}

export const maintenanceSchedule: fc.Arbitrary<MaintenanceSchedule> = fc
  .record({
    replicas: fc.constantFrom(3, 3, 3, 1, 5),
    specs: fc.constantFrom<keyof typeof SPECS>("plain", "tls"),
    full: fc.boolean(),
    drawn: sizeSchedule,
  })
  .map(({ drawn: { revert, budget, durations, faults }, ...others }) => ({
    ...others,
    ...{ revert, budget, durations, faults },
  }));
