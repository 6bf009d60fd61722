import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/clone.ts";
import { attemptsOf, hasPassed, isCurrent, PUBLISHED, type Result } from "./results.ts";
import { SUITES } from "./suites.ts";

/** The runs of one file on the same product code, oldest first. */
type Attempts = Result[];

const tableRow = (cells: (string | number)[]): string => `| ${cells.join(" | ")} |`;

function outcomeOf(attempts: Attempts): string {
  const last = attempts.at(-1)!;
  if (!hasPassed(last)) return "**failed**";
  const run = attempts.every(hasPassed) ? "passed" : `**passed on run ${attempts.length}**`;
  return isCurrent(repository, last) ? run : `${run} (outdated)`;
}

function suiteRow(name: string, files: Attempts[], count: number): string {
  const outcomes = [...files.map(outcomeOf), ...Array<string>(count - files.length).fill("**did not run**")];
  const result = [...Map.groupBy(outcomes, (outcome) => outcome)]
    .map(([outcome, { length }]) => (length === count ? outcome : `${length} of ${count} files ${outcome}`))
    .join(", ");
  const last = files.map((attempts) => attempts.at(-1)!);
  const total = (key: "passed" | "seconds"): number => last.reduce((all, each) => all + each[key], 0);
  const distinct = (pick: (each: Result) => string): string => [...new Set(last.map(pick))].join(", ");
  const when = [distinct(({ commit }) => commit), distinct(({ endedAt }) => endedAt.slice(0, 10))];
  return tableRow([name, result, total("passed"), Math.ceil(total("seconds") / 60), ...when]);
}

function failureRows(attempts: Attempts): string[] {
  return attempts.flatMap((result, index) => {
    const { suite, file, commit, failed, reason = "not recorded" } = result;
    const text = reason.replace(/[\\`*_|<[]/g, "\\$&");
    return hasPassed(result)
      ? []
      : tableRow([file ?? suite, `${index + 1} of ${attempts.length}`, commit, failed, text]);
  });
}

const suites = Object.entries(SUITES).map(([name, { files }]) => ({
  name,
  count: files?.length ?? 1,
  files: attemptsOf(repository, name, files),
}));
const all = suites.flatMap(({ files }) => files);
const failures = all.flatMap(failureRows);
const hours = all.reduce((sum, runs) => sum + runs.at(-1)!.seconds, 0) / 3600;
const FAILURES_HEAD = ["| file or suite | run | commit | failed tests | reason |", "| --- | --- | --- | ---: | --- |"];

writeFileSync(
  join(repository, PUBLISHED),
  all.flatMap((runs) => runs.map((run) => `${JSON.stringify(run)}\n`)).join(""),
);
writeFileSync(
  join(repository, "docs/reports/release.md"),
  `# Results of the release suite

\`make test-release\` runs [every suite](../reference/support.md#test-coverage), with its
[stand-ins](../reference/support.md#stand-ins), and \`make release-report\` writes this page. A result is outdated once the product, the test
or a part of the harness that it uses has changed. The minutes are the sum over the last run of each file, although several files run at once. For the simulation,
they include waiting for the CPU. [The data](release.jsonl) has a line for each run.

| suite | result | passed tests | minutes | commit | date |
| --- | --- | ---: | ---: | --- | --- |
${suites.map(({ name, files, count }) => suiteRow(name, files, count)).join("\n")}

Together, these runs took ${hours.toFixed(1)} hours. The goal is at most 10.

## Failed runs

These are all failed runs on the same product code as the results above, even if the test was changed afterwards.

${failures.length > 0 ? [...FAILURES_HEAD, ...failures].join("\n") : "There were none."}
`,
);
