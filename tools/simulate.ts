import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder, hash } from "./cache.ts";
import { repository } from "./cluster/clone.ts";
import { measuredCommit } from "./commit.ts";
import { elapsed, report } from "./progress.ts";
import { SimulationResults } from "./simulation-results.ts";
import { testEnvironment } from "./test-environment.ts";
import { byProcessorTime, jestOnNode, SIMULATION_HANGS_MS } from "./testing/jest.ts";
import { ensureTools, hostTools } from "./tools.ts";

/** Of the planner's and the engine's branches, how many the simulation and its unit tests must go through. */
const LEAST_BRANCHES = 95;

/** In each of the files that search; with the updates that are killed at every step, more than ten thousand in all. */
const SCHEDULES = 1800;

/** What a search has counted; see tests/simulation/world/tally.ts. */
const COUNTS = ["schedules", "updates", "checks", "evictions", "kills", "faults", "refusals"] as const;

const HOSTS = /tests\/hosts\/ssh\//;
const WORLD = /tests\/(simulation\/|\w+\/engine\/|unit\/(components\/(border|instances)|commands\/synth\/walk)\.test)/;

const all = globSync("tests/**/*.test.ts", { cwd: repository }).filter((file) => HOSTS.test(file) || WORLD.test(file));

/** `node tools/simulate.ts [PREFIX...]`: runs the test files whose paths begin so, and keeps the results of the others. */
const named = process.argv.slice(2);
const unknown = named.find((prefix) => !all.some((file) => file.startsWith(prefix)));
if (unknown) {
  report(`FILE: the path of no test file of the simulation begins with "${unknown}"`);
  process.exit(1);
}
const chosen = all.filter((file) => named.length === 0 || named.some((prefix) => file.startsWith(prefix)));
const results = new SimulationResults(cachedFolder("simulation", hash(repository)), repository);
if (named.length === 0 || results.runs.length === 0) results.clear();
const { ROLLOUT_SEED = String(randomInt(2 ** 31)) } = process.env;
report(`simulation: ROLLOUT_SEED=${ROLLOUT_SEED}`);
const started = Date.now();
await runTests();
const { failed } = results;
report(`simulation: ${failed.length === 0 ? "passed" : "FAILED"} (${elapsed(started)})`);
const left = all.filter((file) => !results.hasRun(file));
if (failed.length > 0) {
  report(
    `after the fix: ROLLOUT_SEED=${ROLLOUT_SEED} make simulate FILE="${failed.join(" ")}", and add the files that the fix may affect`,
  );
  process.exitCode = 1;
} else if (left.length > 0) {
  report(`the figures need ${left.length} more files: make simulate FILE="${left.join(" ")}"`);
} else {
  const { branches } = results.coverage().getCoverageSummary();
  report(`${COUNTS.map((count) => `${total(count)} ${count}`).join(", ")}; ${branches.pct} % of the branches`);
  if (branches.pct < LEAST_BRANCHES) report(`of the branches at least ${LEAST_BRANCHES} % must be covered`);
  process.exitCode = branches.pct < LEAST_BRANCHES ? 1 : 0;
}

/**
 * The engine's unit tests, the simulation among them, what the providers do with it over the simulated world, the updates that
 * it writes as YAML, and its walks over hosts. Its adapters have tests of their own.
 */
async function runTests(): Promise<void> {
  await ensureTools(hostTools);
  // Members on hosts are processes, and times are looked at: nothing runs beside them. They come first, since they are short.
  jest(HOSTS, jestOnNode({ esModules: true }), ["--runInBand"]);
  jest(WORLD, jestOnNode({ esModules: false }), byProcessorTime(SIMULATION_HANGS_MS));
}

function jest(part: RegExp, node: string[], options: string[]): void {
  const patterns = chosen.filter((file) => part.test(file)).map((file) => `--testPathPatterns=${file}`);
  if (patterns.length === 0) return;
  const args = [...options, ...patterns, "--json", `--outputFile=${join(results.next, "result.json")}`];
  const commit = measuredCommit(repository);
  const coverage = [
    "--coverage",
    `--coverageDirectory=${results.next}`,
    "--coverageReporters=json",
    "--collectCoverageFrom=engine/!(adapters)/**/*.ts",
  ];
  const { ROLLOUT_SCHEDULES = String(SCHEDULES) } = process.env;
  const env = { ...testEnvironment(), ROLLOUT_SCHEDULES, ROLLOUT_SEED, ROLLOUT_TALLY: results.tally };
  spawnSync(process.execPath, [...node, ...coverage, ...args], { cwd: repository, env, stdio: "inherit" });
  results.add({ commit });
}

/** The sum over all searches. */
function total(count: (typeof COUNTS)[number]): string {
  return readdirSync(results.tally)
    .map((file): number => JSON.parse(readFileSync(join(results.tally, file), "utf8"))[count])
    .reduce((a, b) => a + b, 0)
    .toLocaleString("en-US");
}
