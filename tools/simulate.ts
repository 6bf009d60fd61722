import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { CoverageSummary } from "istanbul-lib-coverage";
import { cachedFolder, hash } from "./cache.ts";
import { repository } from "./cluster/clone.ts";
import { measuredCommit } from "./commit.ts";
import { elapsed, report } from "./progress.ts";
import { type Run, SimulationResults } from "./simulation-results.ts";
import { testEnvironment } from "./test-environment.ts";
import { ensureTools } from "./tools.ts";

/** Of the planner's and the engine's branches, how many the simulation and its unit tests must go through. */
const LEAST_BRANCHES = 95;

/** In each of the files that search; with the updates that are killed at every step, more than ten thousand in all. */
const SCHEDULES = 1800;

/** What a search has counted; see tests/world/tally.ts. */
interface Counts {
  [count: string]: number | Record<string, number>;
}

type Branches = CoverageSummary["branches"];

const HOSTS = /tests\/rollout\/adapters\/hosts\//;
const WORLD = /tests\/(simulation\/|rollout\/(?!adapters)|components\/(border|instances)\.test|synth\/walk\.test)/;

/** `node tools/simulate.ts [FILE...]`: repeats these test files, and keeps the other results of the last search. */
const named = process.argv.slice(2);
const results = new SimulationResults(cachedFolder("simulation", hash(repository)), repository);
if (named.length === 0) results.clear();
else if (results.runs.length < 2) {
  report("there is no complete search to add to: run make simulate without FILE");
  process.exit(1);
}
const { ROLLOUT_SEED = String(randomInt(2 ** 31)) } = process.env;
report(`simulation: ROLLOUT_SEED=${ROLLOUT_SEED}`);
const started = Date.now();
await runTests();
const { failed } = results;
report(`simulation: ${failed.length === 0 ? "passed" : "FAILED"} (${elapsed(started)})`);
if (failed.length === 0) {
  const coverage = readCoverage();
  const counts = readCounts();
  writeFileSync(join(repository, "docs/reports/simulation.md"), document(counts, coverage));
  const { pct } = coverage.total;
  report(
    `${counts.schedules} schedules, ${counts.checks} checks, ${pct} % of the branches; see docs/reports/simulation.md`,
  );
  if (pct < LEAST_BRANCHES) report(`of the branches at least ${LEAST_BRANCHES} % must be covered`);
  process.exitCode = pct < LEAST_BRANCHES ? 1 : 0;
} else {
  report(
    `after the fix: ROLLOUT_SEED=${ROLLOUT_SEED} make simulate FILE="${failed.join(" ")}", and add the files that the fix may affect`,
  );
  process.exitCode = 1;
}

/**
 * The engine's unit tests, the simulation among them, what the providers do with it over the simulated world, the updates that
 * it writes as YAML, and its walks over hosts. Its adapters have tests of their own.
 */
async function runTests(): Promise<void> {
  await ensureTools(["etcd", "etcd-3.5", "test-programs", "foreign-programs"]);
  // Members on hosts are processes, and times are looked at: nothing runs beside them. They come first, since they are short.
  jest(HOSTS, "--runInBand");
  jest(WORLD, "--maxWorkers=100%", "--env=./tests/processor-limit.js", "--testTimeout=1800000");
}

function jest(part: RegExp, ...options: string[]): void {
  const files = named.filter((file) => part.test(file));
  if (named.length > 0 && files.length === 0) return;
  const patterns = (files.length > 0 ? files : [part.source]).map((pattern) => `--testPathPatterns=${pattern}`);
  const args = [...options, ...patterns, "--json", `--outputFile=${join(results.next, "result.json")}`];
  const commit = measuredCommit(repository);
  const node = ["--experimental-vm-modules", "--no-warnings=ExperimentalWarning", "node_modules/jest/bin/jest.js"];
  const coverage = [
    "--coverage",
    `--coverageDirectory=${results.next}`,
    "--coverageReporters=json",
    "--collectCoverageFrom=rollout/!(adapters)/**/*.ts",
  ];
  const { ROLLOUT_SCHEDULES = String(SCHEDULES) } = process.env;
  const env = { ...testEnvironment(), ROLLOUT_SCHEDULES, ROLLOUT_SEED, ROLLOUT_TALLY: results.tally };
  spawnSync(process.execPath, [...node, ...coverage, ...args], { cwd: repository, env, stdio: "inherit" });
  results.add({ commit });
}

/** What the parts go through together. */
function readCoverage(): { total: Branches; files: [string, Branches][] } {
  const map = results.coverage();
  const files = map
    .files()
    .map((file): [string, Branches] => [
      relative(join(repository, "rollout"), file),
      map.fileCoverageFor(file).toSummary().branches,
    ]);
  return {
    total: map.getCoverageSummary().branches,
    files: files.filter(([, { total }]) => total > 0).sort(([a], [b]) => (a < b ? -1 : 1)),
  };
}

function readCounts(): Counts {
  const parts = readdirSync(results.tally).map((file) => JSON.parse(readFileSync(join(results.tally, file), "utf8")));
  return parts.reduce(sum, {} as Counts);
}

function sum(a: Counts, b: Counts): Counts {
  const out: Counts = { ...a };
  for (const [name, value] of Object.entries(b)) {
    const before = out[name];
    out[name] =
      typeof value === "number"
        ? ((before as number | undefined) ?? 0) + value
        : (sum((before as Counts) ?? {}, value) as Record<string, number>);
  }
  return out;
}

function document(counts: Counts, { total, files }: ReturnType<typeof readCoverage>): string {
  const number = (name: string) => thousands(counts[name] as number);
  const group = (name: string) => counts[name] as Record<string, number>;
  return `# Simulation

The dynamic providers and the engine run in virtual time while things go wrong. Made by \`make simulate\`;
\`make test-unit\` runs a part of the schedules, and kills the longer operations at only some of their steps.

[Stand-ins](../reference/support.md#stand-ins): Kubernetes, cert-manager, etcd, hosts and Pulumi are our own models (\`tests/world\`).

${codeOf(results.runs)}

${table(
  ["what", "how many"],
  [
    ["schedules", number("schedules")],
    ["updates that ran in them", number("updates")],
    ["calls of the engine to Kubernetes, hosts and etcd", number("calls")],
    ["checks of the invariants, one after every call and every 200 ms of virtual time", number("checks")],
    ["members restarted by the engine", number("evictions")],
    ["updates killed", number("kills")],
    ["updates refused in preview", number("refusals")],
    ["schedules with a learner among the members", number("learners")],
  ],
)}

No schedule broke a promise: one that does fails the run, which then prints how to replay it and writes no report.
\`tests/simulation/regressions.ts\` has fixed schedules. That each check can fail is tested in \`checks-can-fail.test.ts\`.

## Stories about data

\`tests/simulation/data.test.ts\` draws up to seven updates in a row: restore, recover, replace, scaling and defragment, also
during a migration, with right and wrong values, reverted commits and copied configs. Volumes are lost or damaged, snapshots
damaged, the state lost, the workload deleted and updates killed, and the CronJob fires at any moment. The promises are judged
from volumes, snapshots and messages, not from the ledger:

- The newest good copy of the data is never deleted, unless the config says \`discard\`. Exceptions: writes between the safety
  snapshot and the stop in one update, and the copy in a trial for which no member has stopped.
- A destructive value never runs twice, and never after an update has passed over it.
- Revisions never go back.
- The plan is the record, apart from who leads and who restores a Certificate.
- Following the messages and [recovery.md](../recovery.md) ends in a healthy cluster without leftovers.

Not drawn: more than four members, retention by age, and accidents during a migration.
\`data-checks-can-fail.test.ts\` breaks the first three promises on purpose.

## Hosts

The search on hosts also draws lost disks, hosts that come and go, recoveries and restores. There must never be two
clusters, and the data is judged as above. The scripts on the hosts are not run: each is a command of the model.

## How the schedules ended

Each of them in the state that was asked for last, with nothing left to do: otherwise a promise is broken.

${table(["ending", "schedules"], rows(group("endings")))}

## What was changed

${table(["change", "schedules"], rows(group("changes")))}

## What went wrong

${table(["fault", "times"], rows(group("faults")))}

## Branches of the planner and the engine

${total.covered} of ${total.total} branches of \`rollout/\` without its adapters are covered by the engine's unit tests, the simulation and the tests of hosts: ${total.pct} %. At least ${LEAST_BRANCHES} % must be.${total.pct < LEAST_BRANCHES ? " **FAILED**" : ""}

${table(
  ["file", "branches", "covered"],
  files.map(([file, { total: all, pct }]) => [file, String(all), `${pct} %`]),
)}
`;
}

function codeOf(runs: Run[]): string {
  const [first, last] = [runs[0]?.commit, runs.at(-1)?.commit];
  return first === last ? `Code: ${first}.` : `Code: ${first}; for files that were repeated, commits up to ${last}.`;
}

function rows(counts: Record<string, number>): string[][] {
  return Object.entries(counts)
    .sort(([, a], [, b]) => b - a)
    .map(([name, times]) => [name, thousands(times)]);
}

function table(head: string[], lines: string[][]): string {
  const row = (cells: string[]) => `| ${cells.join(" | ")} |`;
  return [row(head), row(head.map((_, index) => (index === 0 ? "---" : "---:"))), ...lines.map(row)].join("\n");
}

function thousands(value: number): string {
  return value.toLocaleString("en-US");
}
