import { report } from "./progress.ts";
import { failure, sum, summary } from "./tally.ts";
import { Stopped } from "./testing/jest.ts";
import { runAll } from "./testing/schedule.ts";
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
  report(
    `"${stray}" is not a test file below tests/e2e or tests/hosts/faults. Run others with npm run jest -- PATTERN`,
  );
  process.exit(2);
}

/** Named files run in the one suite that is named, or else each in its own. */
function choose(): [string, Suite][] {
  const groups = Map.groupBy(files, (file) => (names.length === 1 ? names[0]! : suiteOf(file)!));
  if (groups.size > 0) return [...groups].map(([name, files]) => [name, { ...known[name]!, files }]);
  const all = isRelease ? Object.keys(SUITES) : USUAL;
  return (names.length > 0 ? names : all).map((name) => [name, known[name]!]);
}

const ran = await runAll(choose(), isRelease).catch((error: unknown): never => {
  if (!(error instanceof Stopped)) throw error;
  report(error.message);
  process.exit(1);
});
const mustNotSkip = isRelease || (process.env.CI && words.length === 0);
const total =
  mustNotSkip && ran.skipped > 0 ? sum(ran, failure("in CI and for a release, no test may be skipped")) : ran;
process.stdout.write(summary(total));
process.exitCode = total.failures.length > 0 || total.passed === 0 ? 1 : 0;
