import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { report } from "./progress.ts";
import { isSuccess, summary, withoutSkips } from "./tally.ts";
import { FIRST_HALF, SECOND_HALF } from "./testing/halves.ts";
import { Stopped } from "./testing/jest.ts";
import { runAll } from "./testing/schedule.ts";
import type { Suite } from "./testing/suite.ts";
import { RECORDERS, SUITES } from "./testing/suites.ts";

/*
 * `node tools/test.ts [--release | --rest] [--tally=JSON] [SUITE...] [FILE...]`
 * Without suites and files, it runs the first half of CI, or with `--rest` the second.
 */

const { values, positionals } = parseArgs({
  options: { release: { type: "boolean" }, rest: { type: "boolean" }, tally: { type: "string" } },
  allowPositionals: true,
});
const isRelease = values.release === true;
const words = positionals.flatMap((word) => word.split(","));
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
    `"${stray}" is not a test file below tests/e2e, tests/hosts/adoption or tests/hosts/faults. Run others with npm run jest -- PATTERN`,
  );
  process.exit(2);
}

/** Named files run in the one suite that is named, or else each in its own. */
function choose(): [string, Suite][] {
  const groups = Map.groupBy(files, (file) => (names.length === 1 ? names[0]! : suiteOf(file)!));
  if (groups.size > 0) return [...groups].map(([name, files]) => [name, { ...known[name]!, files }]);
  if (names.length > 0) return names.map((name) => [name, known[name]!]);
  if (isRelease) return Object.entries(SUITES);
  return Object.entries(values.rest ? SECOND_HALF : FIRST_HALF);
}

const ran = await runAll(choose(), isRelease).catch((error: unknown): never => {
  if (!(error instanceof Stopped)) throw error;
  report(error.message);
  process.exit(1);
});
const mustNotSkip = isRelease || (process.env.CI && words.length === 0);
const total = mustNotSkip ? withoutSkips(ran) : ran;
if (values.tally) writeFileSync(values.tally, JSON.stringify(total));
process.stdout.write(summary(total));
process.exitCode = isSuccess(total) ? 0 : 1;
