import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { globSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CoverageSummary } from "istanbul-lib-coverage";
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
type Count = "schedules" | "updates" | "checks" | "evictions" | "kills" | "faults" | "refusals";

type Branches = CoverageSummary["branches"];

const HOSTS = /tests\/hosts\/ssh\//;
const WORLD = /tests\/(simulation\/|\w+\/rollout\/|unit\/(components\/(border|instances)|commands\/synth\/walk)\.test)/;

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
  report(`the report needs ${left.length} more files: make simulate FILE="${left.join(" ")}"`);
} else {
  const { branches } = results.coverage().getCoverageSummary();
  writeFileSync(join(repository, "docs/reports/simulation.md"), document(branches));
  report(`${total("schedules")} schedules, ${branches.pct} % of the branches; see docs/reports/simulation.md`);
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
    "--collectCoverageFrom=rollout/!(adapters)/**/*.ts",
  ];
  const { ROLLOUT_SCHEDULES = String(SCHEDULES) } = process.env;
  const env = { ...testEnvironment(), ROLLOUT_SCHEDULES, ROLLOUT_SEED, ROLLOUT_TALLY: results.tally };
  spawnSync(process.execPath, [...node, ...coverage, ...args], { cwd: repository, env, stdio: "inherit" });
  results.add({ commit });
}

/** The sum over all searches. */
function total(count: Count): string {
  return readdirSync(results.tally)
    .map((file): number => JSON.parse(readFileSync(join(results.tally, file), "utf8"))[count])
    .reduce((a, b) => a + b, 0)
    .toLocaleString("en-US");
}

function document({ pct }: Branches): string {
  const commits = [...new Set(results.runs.map(({ commit }) => commit))];
  return `# Simulation

\`make simulate\` runs the real providers and engine in virtual time, under random schedules of faults. Updates are killed, pods
and volumes are lost, answers go missing, and issuers fail. Kubernetes, cert-manager, etcd, the hosts with their scripts, and
Pulumi are [stand-ins](../reference/support.md#stand-ins): our own models in \`tests/simulation/world\`. \`.ci/run\` runs a smaller sample.

These figures are from ${commits.length > 1 ? "the commits" : "commit"} ${commits.join(", ")}.

| what | how many |
| --- | ---: |
| schedules | ${total("schedules")} |
| updates | ${total("updates")} |
| updates that were killed | ${total("kills")} |
| updates that the preview refused | ${total("refusals")} |
| injected faults | ${total("faults")} |
| restarts of members | ${total("evictions")} |
| checks of the invariants | ${total("checks")} |

No schedule broke an invariant, and each ended in the state that was asked for last. The invariants are checked after every call
and every 200 ms.

Together with the unit tests and the tests of hosts, the run covered ${pct} % of the branches of \`rollout/\` without its
adapters. It must cover ${LEAST_BRANCHES} %.${pct < LEAST_BRANCHES ? " **FAILED**" : ""}

## Wrong configs

Further schedules draw a config that keeps some or all members from starting: at the creation, in the middle of a change of TLS, or
after an update was killed. The corrected config must bring the cluster back in one update, with all its data. Every edit that
[the runbook](../recovery.md) advises is tried in the state that it is advised for.

## Restores and lost data

Some schedules chain up to seven restores, recoveries, replacements and other updates, with wrong values, reverted commits and
damaged snapshots among them. They also check these rules:

- The newest good copy of the data is never deleted, unless the config says \`discard\`. This excludes writes between the safety
  snapshot and the shutdown, and a test restore for which no member has stopped.
- A destructive request never runs twice, and revisions never go back.
- Following the messages and [the runbook](../recovery.md) ends in a healthy cluster.

These schedules do not include more than four members, retention by age, or accidents during a migration.
`;
}
