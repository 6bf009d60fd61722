import * as fc from "fast-check";
import type { Fault } from "./faults";
import { live } from "./run";
import type { Scenario } from "./scenario";
import { type Change, type Schedule, schedule } from "./schedule";
import { SIZE_FAULTS } from "./sizes";
import { Tally } from "./tally";

/** `.ci/run` takes a tenth of what a release tries. */
export const THINNING = process.env.PULUMI_ETCD_E2E_FULL || process.env.ROLLOUT_SCHEDULES ? 1 : 10;

/** In each of the files that search. `make simulate` searches longer. */
const SCHEDULES = 200;

/**
 * Searches for a schedule that breaks a promise. Where, and for how long: ROLLOUT_SCHEDULES=50000; ROLLOUT_SEED and
 * ROLLOUT_PATH as a failure printed them.
 */
export async function search(file: string, changes: Change[], elsewhere = false, schedules = SCHEDULES): Promise<void> {
  const tally = new Tally(file);
  const property = fc.property(schedule(changes, elsewhere), async (drawn) => {
    await liveThrough(drawn, tally);
  });
  const details = await outcomeOf(property, schedules);
  tally.write();
  if (!details.failed) return;
  const { counterexample } = details;
  throw new Error(report(file, details, counterexample ? await keepable(counterexample[0]) : []));
}

/**
 * Searches for faults that break a change of the members' volumes, perhaps with two members more. `live`: makes this change
 * from three to `to` members; `contested` as in `Volumes`.
 */
export async function searchVolumes(
  live: (to: number, faults: Fault[], revert: boolean, contested: boolean[]) => Promise<Scenario>,
): Promise<void> {
  const contested = fc.array(fc.boolean(), { maxLength: 3 });
  const drawn = fc.record({ to: fc.constantFrom(3, 5), schedule: schedule(["template"]), contested });
  const property = fc.property(drawn, async ({ to, schedule: { faults, revert = false }, contested }) => {
    const kinds = faults.filter(({ kind }) => SIZE_FAULTS.includes(kind));
    (await live(to, kinds, revert, contested)).verify();
  });
  await fc.assert(property, searchParameters(100));
}

/** One schedule, counted and verified. */
export async function liveThrough(drawn: Schedule, tally: Tally): Promise<Scenario> {
  const scenario = await live(drawn);
  tally.add(scenario);
  scenario.verify();
  return scenario;
}

/** `schedules`: how many, unless ROLLOUT_SCHEDULES says so. tests/same-examples.js sets the seed. */
export function searchParameters<Drawn>(schedules = SCHEDULES): fc.Parameters<[Drawn]> {
  const { ROLLOUT_SCHEDULES = String(Math.ceil(schedules / THINNING)), ROLLOUT_PATH } = process.env;
  return {
    numRuns: Number(ROLLOUT_SCHEDULES),
    ...(ROLLOUT_PATH !== undefined && { path: ROLLOUT_PATH }),
  };
}

/** Searches, and returns a failure instead of throwing it. */
export async function outcomeOf<Drawn>(
  property: fc.Property<[Drawn]>,
  schedules: number,
): Promise<fc.RunDetails<[Drawn]>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<[Drawn]>>();
  const plugins = [() => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...searchParameters<Drawn>(schedules), noDefaultPlugins: true, plugins });
  return promise;
}

/** What was broken, by which shrunken schedule, and the line that does it again. */
export function report<Drawn>(file: string, details: fc.RunDetails<[Drawn]>, schedule: string[]): string {
  const { seed, counterexamplePath, errorInstance } = details;
  return [
    (errorInstance as Error | null)?.message ?? "a promise was broken",
    ...schedule,
    "to replay it:",
    `ROLLOUT_SEED=${seed} ROLLOUT_PATH=${counterexamplePath} npm run jest -- tests/simulation/${file}.test.ts`,
  ].join("\n");
}

/** The schedule with its moments named. A name may fit an earlier moment, too: whether it breaks the same is tried. */
async function keepable(drawn: Schedule): Promise<string[]> {
  const named = { ...drawn, faults: (await live(drawn)).faults.happened };
  const breaks = (await live(named)).invariants.broken.length > 0;
  const advice = breaks ? "" : ", once its moments are narrowed down: as they are here it breaks nothing";
  return [`the schedule, for tests/simulation/regressions.ts${advice}:`, JSON.stringify(named)];
}
