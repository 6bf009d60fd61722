import { UserError } from "./errors.ts";
import { report } from "./progress.ts";
import { failure, none, sum, summary, type Tally } from "./tally.ts";
import { Stopped } from "./testing/jest.ts";
import { release } from "./testing/release.ts";
import { RECORDERS, SUITES, type Suite } from "./testing/suites.ts";

/* `node tools/test.ts [--release] [SUITE...] [FILE...]` */

const USUAL = ["lint", "typecheck", "unit", "simulation", "hosts", "main"];

const isRelease = process.argv[2] === "--release";
const words = process.argv.slice(isRelease ? 3 : 2).flatMap((word) => word.split(","));
const files = words.filter((word) => word.includes("/"));
const names = words.filter((word) => !word.includes("/"));
const known = { ...SUITES, ...(!isRelease && RECORDERS) };

const unknown = names.find((name) => !Object.hasOwn(known, name));
if (unknown !== undefined) {
  report(`"${unknown}" is not a suite. Name the path of a file, or one of: ${Object.keys(known).join(", ")}`);
  process.exit(2);
}

const suiteOf = (file: string): string | undefined =>
  [...names, ...Object.keys(known)].find((name) => known[name]?.files?.includes(file));
const stray = files.find((file) => !suiteOf(file));
if (stray !== undefined) {
  report(`"${stray}" is not a test file below tests/e2e or tests/host-faults. Run others with npm run jest -- PATTERN`);
  process.exit(2);
}

/** Named files run in the one suite that is named, or else each in its own. */
function choose(): [string, Suite][] {
  const groups = Map.groupBy(files, (file) => (names.length === 1 ? names[0]! : suiteOf(file)!));
  if (groups.size > 0) return [...groups].map(([name, files]) => [name, { ...known[name]!, files }]);
  const all = isRelease ? Object.keys(SUITES) : USUAL;
  return (names.length > 0 ? names : all).map((name) => [name, known[name]!]);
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

async function inTurn(suites: [string, Suite][]): Promise<Tally> {
  let tally = none;
  for (const [name, suite] of suites)
    tally = sum(tally, await attempt(name, () => (isRelease ? release(name, suite) : suite.run(suite.files ?? []))));
  return tally;
}

async function runAll(suites: [string, Suite][]): Promise<Tally> {
  const others = suites.filter(([name]) => name !== "simulation");
  if (isRelease || [0, suites.length].includes(others.length)) return inTurn(suites);
  const foreground = inTurn(others);
  return sum(...(await Promise.all([foreground, SUITES.simulation!.run([], foreground)])));
}

const ran = await runAll(choose()).catch((error: unknown): never => {
  if (!(error instanceof Stopped)) throw error;
  report(error.message);
  process.exit(1);
});
const mustNotSkip = isRelease || (process.env.CI && words.length === 0);
const total =
  mustNotSkip && ran.skipped > 0 ? sum(ran, failure("in CI and for a release, no test may be skipped")) : ran;
process.stdout.write(summary(total));
process.exitCode = total.failures.length > 0 || total.passed === 0 ? 1 : 0;
