import * as fc from "fast-check";
import { type EtcdSpec, memberName } from "../../../config";
import { Scenario } from "./scenario";
import { schedule } from "./schedule";
import { SIZE_FAULTS, type SizeSchedule, SPECS } from "./sizes";

/** The replacement of one member by config, and what goes wrong meanwhile. */
export interface ReplacementSchedule
  extends Pick<SizeSchedule, "specs" | "revert" | "wavering" | "budget" | "durations" | "faults"> {
  replicas: number;
  ordinal: number;
  /** Whether the member has lost its volume before. */
  lost: boolean;
}

/** Lives one schedule: a settled cluster, the loss of a volume, and updates until the member is replaced. */
export async function replaceMember(drawn: ReplacementSchedule): Promise<Scenario> {
  const { replicas, specs, ordinal, lost, revert, wavering = false, budget, durations, faults } = drawn;
  const before = SPECS[specs](replicas);
  const name = memberName(before, ordinal);
  const after: EtcdSpec = { ...before, rollout: { ...before.rollout, replace: name } };
  const scenario = new Scenario(before, {
    ...(durations && { durations }),
    ...(budget !== undefined && { budget }),
  });
  await scenario.until(before);
  const { world } = scenario;
  const former = world.raft.members[ordinal]!;
  if (lost) {
    world.loseVolume(world.pods[ordinal]!);
    world.timeline.advance(20_000);
  }
  world.people.spared = name;
  // Whoever no longer asks for it does it by hand.
  const turn = (way: "forth" | "back") => {
    world.people.spared = way === "forth" ? name : undefined;
  };
  scenario.disturb(faults);
  const asked = await scenario.until(after, revert ? { to: before, wavering, turn } : undefined);
  if (scenario.invariants.broken.length === 0) await scenario.checkQuiet(asked);
  if (asked !== before && world.raft.members.some(({ id }) => id === former.id && !id.endsWith("+")))
    scenario.invariants.fail(`${name} was not replaced`);
  return scenario;
}

export const replacementSchedule: fc.Arbitrary<ReplacementSchedule> = fc
  .record({
    replicas: fc.constantFrom(3, 3, 5, 4),
    specs: fc.constantFrom<keyof typeof SPECS>("plain", "tls", "own CA"),
    ordinal: fc.nat({ max: 2 }),
    lost: fc.boolean(),
    drawn: schedule(["template"]),
  })
  .map(({ drawn: { revert, wavering, budget, durations, faults }, ...others }) => ({
    ...others,
    ...{ revert, wavering, budget, durations },
    faults: faults.filter(({ kind }) => SIZE_FAULTS.includes(kind)),
  }));
