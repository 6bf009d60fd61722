import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { cacheRoot } from "../cache.ts";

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
}

export const PUBLISHED = "docs/reports/release.jsonl";

/** Shared by all clones, since each result names its commit. */
const JOURNAL = join(cacheRoot, "release-results.jsonl");

const NOT_TESTED = ["docs", "tests", "tools/testing", "*.md"].map((path) => `:(exclude)${path}`);

export function record(result: Omit<Result, "endedAt">, journal = JOURNAL): void {
  mkdirSync(dirname(journal), { recursive: true });
  appendFileSync(journal, `${JSON.stringify({ ...result, endedAt: new Date().toISOString() })}\n`);
}

/** The last result of each file, from this machine or from the report. */
export function lastResults(repository: string, suite: string, files?: string[], journal = JOURNAL): Result[] {
  const all = [join(repository, PUBLISHED), journal]
    .flatMap((path) => (existsSync(path) ? (readFileSync(path, "utf8").match(/^\{[^{]*\}$/gm) ?? []) : []))
    .map((line): Result => JSON.parse(line))
    .sort((a, b) => a.endedAt.localeCompare(b.endedAt));
  return (files ?? [undefined]).flatMap(
    (file) => all.findLast((each) => each.suite === suite && each.file === file) ?? [],
  );
}

export function hasPassed({ passed, failed }: Result): boolean {
  return passed > 0 && failed === 0;
}

/** Whether only docs and other tests have changed since. */
export function isCurrent(repository: string, { commit, file }: Pick<Result, "commit" | "file">): boolean {
  const isSame = (...paths: string[]): boolean =>
    spawnSync("git", ["diff", "--quiet", commit, "--", ...paths], { cwd: repository }).status === 0;
  return isSame(".", ...NOT_TESTED) && (!file || isSame(file));
}
