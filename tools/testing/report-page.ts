import { currentRelease, hasPassed, isCurrent, type Result, runsOf } from "./results.ts";

/** The runs of one file for one release, oldest first. */
type Attempts = Result[];

/** The contents of release.md and release.jsonl. */
interface Report {
  page: string;
  data: string;
}

const tableRow = (cells: (string | number)[]): string => `| ${cells.join(" | ")} |`;

const escaped = (text: string): string => text.replace(/[\\`*_|<[]/g, "\\$&");

function outcomeOf(repository: string, attempts: Attempts): string {
  const last = attempts.at(-1)!;
  if (!hasPassed(last)) return "**failed**";
  const failures = attempts.filter((each) => !hasPassed(each)).length;
  const run = failures === 0 ? "passed" : `**passed after ${failures} failed ${failures === 1 ? "run" : "runs"}**`;
  return isCurrent(repository, last) ? run : `${run} (outdated)`;
}

function suiteRow(repository: string, name: string, files: Attempts[], count: number): string {
  const outcomes = [
    ...files.map((runs) => outcomeOf(repository, runs)),
    ...Array<string>(count - files.length).fill("**did not run**"),
  ];
  const result = [...Map.groupBy(outcomes, (outcome) => outcome)]
    .map(([outcome, { length }]) => (length === count ? outcome : `${length} of ${count} files ${outcome}`))
    .join(", ");
  const last = files.map((attempts) => attempts.at(-1)!);
  const total = (key: "passed" | "seconds"): number => last.reduce((all, each) => all + each[key], 0);
  const distinct = (pick: (each: Result) => string): string => [...new Set(last.map(pick))].join(", ");
  const when = [distinct(({ commit }) => commit), distinct(({ endedAt }) => endedAt.slice(0, 10))];
  return tableRow([name, result, total("passed"), Math.ceil(total("seconds") / 60), ...when]);
}

function failureTable(runs: Result[]): string {
  const rows = runs
    .filter((run) => !hasPassed(run))
    .map(({ suite, file, commit, endedAt, failed, error = "not recorded", diagnosis }) =>
      tableRow([file ?? suite, commit, endedAt.slice(0, 10), failed, escaped(error), escaped(diagnosis || "none yet")]),
    );
  const head = [
    "| file or suite | commit | date | failed tests | error | diagnosis |",
    "| --- | --- | --- | ---: | --- | --- |",
  ];
  return rows.length > 0 ? [...head, ...rows].join("\n") : "There were none.";
}

/** A failed run gets an empty diagnosis, so that the place to write it is obvious. */
function lineOf({ error, diagnosis = "", ...run }: Result): string {
  return `${JSON.stringify(hasPassed(run) ? run : { ...run, error, diagnosis })}\n`;
}

/**
 * Keeps every run of the current release, also of a file that is gone. A file that has not run for this release yet keeps
 * the runs of its last one.
 */
export function reportOf(repository: string, suites: Record<string, { files?: string[] }>, all: Result[]): Report {
  const release = currentRelease(repository);
  const rows = Object.entries(suites).map(([name, { files }]) => ({
    name,
    count: files?.length ?? 1,
    files: runsOf(all, name, files).map((runs) => runs.filter((run) => run.release === runs.at(-1)!.release)),
  }));
  const shown = rows.flatMap(({ files }) => files);
  const kept = all.filter((run) => run.release === release || shown.some((runs) => runs.includes(run)));
  const hours = shown.reduce((sum, runs) => sum + runs.at(-1)!.seconds, 0) / 3600;
  const page = `# Results of the release suite

\`make test-release\` runs [every suite](../reference/support.md#test-coverage), with its
[stand-ins](../reference/support.md#stand-ins), and \`make release-report\` writes this page. A result is outdated once the product, the test
or a part of the harness that it uses has changed. The minutes are the sum over the last run of each file, although several files run at once. For the simulation,
they include waiting for the CPU. [The data](release.jsonl) has a line for each run.

| suite | result | passed tests | minutes | commit | date |
| --- | --- | ---: | ---: | --- | --- |
${rows.map(({ name, files, count }) => suiteRow(repository, name, files, count)).join("\n")}

Together, these runs took ${hours.toFixed(1)} hours.

## Failed runs

These are all failed runs since the first run for ${release}, even if the product or the test was changed afterwards. The error is what the
run reported, and the diagnosis was added later.

${failureTable(kept)}
`;
  return { page, data: kept.map(lineOf).join("") };
}
