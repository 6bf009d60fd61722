import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { cacheRoot } from "../cache.ts";
import { scriptsOf } from "./imports.ts";

/** One run of a file, or of a whole suite if its files do not run one by one. */
export interface Result {
  suite: string;
  file?: string;
  commit: string;
  endedAt: string;
  seconds: number;
  passed: number;
  /** Skipped tests count, too. */
  failed: number;
  /** The first failure, in one line. */
  reason?: string | undefined;
}

export const PUBLISHED = "docs/reports/release.jsonl";

/** Shared by all clones, since each result names its commit. */
const JOURNAL = join(cacheRoot, "release-results.jsonl");

const REASON_LENGTH = 240;

const excluding = (...paths: string[]): string[] => [".", ...paths.map((path) => `:(exclude)${path}`)];

const PRODUCT = excluding("docs", "tests", "tools/testing", "*.md");

/** Leaves out what a release does not run, and the fixtures of the unit tests, which it runs every time. */
const ALL_BUT_TYPESCRIPT_OF_TESTS = excluding(
  ...["docs", "*.md", "tests/*.ts"],
  ...["tests/unit", "tests/bench", "tests/mutation", "tools/testing/release-report.ts"],
  ...["tools/testing/ci.ts", "tools/testing/halves.ts"],
);

/** The test files of the suites that do not run file by file. */
const TESTS_OF: Record<string, string[]> = {
  unit: ["tests/unit", "tests/integration"],
  simulation: ["tests/simulation"],
  hosts: ["tests/hosts/ssh"],
  systemd: ["tests/hosts/systemd"],
  apiserver: ["tests/hosts/apiserver"],
  monitoring: ["tests/integration/monitoring"],
  install: ["tests/integration/install"],
  fetch: ["tests/integration/fetch"],
};

export function record(result: Omit<Result, "endedAt">, journal = JOURNAL): void {
  mkdirSync(dirname(journal), { recursive: true });
  const reason = result.reason && stripVTControlCharacters(result.reason).replaceAll(`${process.cwd()}/`, "");
  const line = {
    ...result,
    reason: reason?.replace(/\s+/g, " ").slice(0, REASON_LENGTH),
    endedAt: new Date().toISOString(),
  };
  // Starts a new line, in case the last one was cut off.
  appendFileSync(journal, `\n${JSON.stringify(line)}\n`);
}

/** Each run of each file, oldest first, from this machine and from the report. */
function runsOf(repository: string, suite: string, files: string[] | undefined, journal: string): Result[][] {
  const lines = [join(repository, PUBLISHED), journal].flatMap((path) =>
    existsSync(path) ? readFileSync(path, "utf8").split("\n") : [],
  );
  const all = [...new Set(lines)].flatMap(parseLine).sort((a, b) => a.endedAt.localeCompare(b.endedAt));
  return (files ?? [undefined])
    .map((file) => all.filter((each) => each.suite === suite && each.file === file))
    .filter((runs) => runs.length > 0);
}

/** An interrupted run may have written half a line. */
function parseLine(line: string): Result[] {
  try {
    return [JSON.parse(line)];
  } catch {
    return [];
  }
}

export function lastResults(repository: string, suite: string, files?: string[], journal = JOURNAL): Result[] {
  return runsOf(repository, suite, files, journal).map((runs) => runs.at(-1)!);
}

/** For each file, its last run and all earlier ones on the same product code. Editing a test does not erase a failure. */
export function attemptsOf(repository: string, suite: string, files?: string[], journal = JOURNAL): Result[][] {
  return runsOf(repository, suite, files, journal).map((runs) => {
    const last = runs.at(-1)!.commit;
    return runs.filter(({ commit }) => commit === last || isSame(repository, [commit, last], PRODUCT));
  });
}

export function hasPassed({ passed, failed }: Result): boolean {
  return passed > 0 && failed === 0;
}

/** Whether the product, the tests of this result and the parts of the harness that they use are unchanged since. */
export function isCurrent(
  repository: string,
  { suite, commit, file }: Pick<Result, "suite" | "commit" | "file">,
): boolean {
  const own = file ? [file] : (TESTS_OF[suite] ?? ["tests"]);
  const used = [...own, ...scriptsOf(repository, own), ":(exclude)*.md"];
  return isSame(repository, [commit], ALL_BUT_TYPESCRIPT_OF_TESTS) && isSame(repository, [commit], used);
}

/** Compares two commits, or one with the working tree. */
function isSame(repository: string, commits: string[], paths: string[]): boolean {
  return spawnSync("git", ["diff", "--quiet", ...commits, "--", ...paths], { cwd: repository }).status === 0;
}
