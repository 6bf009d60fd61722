import { UserError } from "../errors.ts";
import { report } from "../progress.ts";
import { failure, none, sum, type Tally } from "../tally.ts";
import { release } from "./release.ts";
import type { Suite } from "./suites.ts";

type Named = [name: string, suite: Suite];

/** Runs the suites in turn, but for the simulation, which gets the processor time that the others leave. */
export async function runAll(suites: Named[], isRelease: boolean): Promise<Tally> {
  if (isRelease) Object.assign(process.env, { PULUMI_ETCD_E2E_FULL: "1", PULUMI_ETCD_E2E_ROWS: "" });
  const run = ([name, suite]: Named, behind?: Promise<unknown>): Promise<Tally> =>
    attempt(name, () => (isRelease ? release(name, suite, behind) : suite.run(suite.files ?? [], behind)));
  const inTurn = async (some: Named[]): Promise<Tally> => {
    let tally = none;
    for (const suite of some) tally = sum(tally, await run(suite));
    return tally;
  };
  const simulation = suites.find(([name]) => name === "simulation");
  if (!simulation || suites.length === 1) return inTurn(suites);
  const foreground = inTurn(suites.filter((suite) => suite !== simulation));
  return sum(...(await Promise.all([foreground, run(simulation, foreground)])));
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
