import { UserError } from "../errors.ts";
import { report } from "../progress.ts";
import { failure, none, sum, type Tally } from "../tally.ts";
import { release } from "./release.ts";
import type { Suite } from "./suite.ts";

type Named = [name: string, suite: Suite];

/** Runs the suites in turn, but for the one that `fillsWaits`, which gets the CPU time that the suites after it leave. */
export async function runAll(suites: Named[], isRelease: boolean): Promise<Tally> {
  if (isRelease) Object.assign(process.env, { PULUMI_ETCD_E2E_FULL: "1", PULUMI_ETCD_E2E_ROWS: "" });
  const run = ([name, suite]: Named, behind?: Promise<unknown>): Promise<Tally> =>
    attempt(name, () => (isRelease ? release(name, suite, behind) : suite.run(suite.files ?? [], behind)));
  const inTurn = async (some: Named[]): Promise<Tally> => {
    let tally = none;
    for (const suite of some) tally = sum(tally, await run(suite));
    return tally;
  };
  const place = suites.findIndex(([, { fillsWaits }]) => fillsWaits);
  const simulation = suites[place];
  if (!simulation || simulation === suites.at(-1)) return inTurn(suites);
  const before = await inTurn(suites.slice(0, place));
  const foreground = inTurn(suites.slice(place + 1));
  return sum(before, ...(await Promise.all([foreground, run(simulation, foreground)])));
}

/** A suite whose tools cannot be built, or whose cluster does not start, counts as a failure. */
async function attempt(name: string, run: () => Promise<Tally>): Promise<Tally> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    report(`${name}: FAILED: ${error.message}`);
    return failure(name);
  }
}
