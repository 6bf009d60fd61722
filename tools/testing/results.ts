import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { cacheRoot } from "../cache.ts";
import { UserError } from "../errors.ts";
import { scriptsOf } from "./imports.ts";

/** One run of a file, or of a whole suite if its files do not run one by one. */
export interface Result {
  suite: string;
  file?: string;
  commit: string;
  /** The version in package.json. */
  release: string;
  endedAt: string;
  seconds: number;
  passed: number;
  /** Skipped tests count, too. */
  failed: number;
  /** The first failure as the run reported it, in one line. */
  error?: string | undefined;
  /** The cause in one sentence, which a person adds to the published line. */
  diagnosis?: string | undefined;
}

export const PUBLISHED = "docs/reports/release.jsonl";

/** Shared by all clones, since each result names its commit. */
const JOURNAL = join(cacheRoot, "release-results.jsonl");

/** An error keeps so many characters of its start, which names the test, and of its end, where a command gives its cause. */
const ERROR_PART = 400;

const excluding = (...paths: string[]): string[] => [".", ...paths.map((path) => `:(exclude)${path}`)];

/** Leaves out what a release does not run, and the fixtures of the unit tests, which it runs every time. */
const ALL_BUT_TYPESCRIPT_OF_TESTS = excluding(
  ...["docs", "*.md", "tests/*.ts"],
  ...["tests/unit", "tests/bench", "tests/mutation", "tools/testing/release-report.ts", "tools/testing/report-page.ts"],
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

export function record(result: Omit<Result, "endedAt" | "diagnosis">, journal = JOURNAL): void {
  mkdirSync(dirname(journal), { recursive: true });
  const line = { ...result, error: result.error && inOneLine(result.error), endedAt: new Date().toISOString() };
  // Starts a new line, in case the last one was cut off.
  appendFileSync(journal, `\n${JSON.stringify(line)}\n`);
}

/** A run can fail although all of its files have passed, as when Jest ends with an error. Any of them may be the cause. */
export function recordFailureOfRun(results: Result[], error: string, journal = JOURNAL): void {
  if (!results.every(hasPassed)) return;
  for (const result of results) record({ ...result, failed: 1, error }, journal);
}

function inOneLine(error: string): string {
  const text = stripVTControlCharacters(error)
    .replaceAll(`${process.cwd()}/`, "")
    .replace(/(\n +at .*)(\n +at .*)+/g, "$1")
    .replace(/\s+/g, " ");
  return text.length > 2 * ERROR_PART ? `${text.slice(0, ERROR_PART)} ... ${text.slice(-ERROR_PART)}` : text;
}

export function currentRelease(repository: string): string {
  return (JSON.parse(readFileSync(join(repository, "package.json"), "utf8")) as { version: string }).version;
}

/** The runs of the report, and those of this machine since, oldest first. So a run that was taken out of the report stays out. */
export function allRuns(repository: string, journal = JOURNAL): Result[] {
  const published = readRuns(join(repository, PUBLISHED));
  const isNew = ({ suite, file, endedAt }: Result): boolean =>
    !published.some((each) => each.suite === suite && each.file === file && each.endedAt >= endedAt);
  return [...published, ...readRuns(journal).filter(isNew)].sort((a, b) => a.endedAt.localeCompare(b.endedAt));
}

function readRuns(path: string): Result[] {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  return lines.filter(Boolean).flatMap((line) => {
    try {
      return JSON.parse(line) as Result;
    } catch {
      // An interrupted run may have written half a line. People edit the report, which must not lose a run to a typo.
      if (path.endsWith(PUBLISHED)) throw new UserError(`${PUBLISHED} has a line that is not JSON: ${line}`);
      return [];
    }
  });
}

/** The runs of each file that has any. */
export function runsOf(all: Result[], suite: string, files: string[] | undefined): Result[][] {
  return (files ?? [undefined])
    .map((file) => all.filter((each) => each.suite === suite && each.file === file))
    .filter((runs) => runs.length > 0);
}

export function lastResults(repository: string, suite: string, files?: string[], journal = JOURNAL): Result[] {
  return runsOf(allRuns(repository, journal), suite, files).map((runs) => runs.at(-1)!);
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
  return isSame(repository, commit, ALL_BUT_TYPESCRIPT_OF_TESTS) && isSame(repository, commit, used);
}

/** Compares a commit with the working tree. */
function isSame(repository: string, commit: string, paths: string[]): boolean {
  return spawnSync("git", ["diff", "--quiet", commit, "--", ...paths], { cwd: repository }).status === 0;
}
