import { UserError } from "../errors.ts";
import { hasPassed, isCurrent, PUBLISHED, type Result, runsOf } from "./results.ts";

/** The last run of one file, after its failed runs for the same release. */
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
  const run = attempts.length === 1 ? "passed" : "**passed on a rerun**";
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

function rerunLine(attempts: Attempts): string {
  const failures = attempts.slice(0, -1);
  const causes = new Set(failures.map((run) => diagnosisOf(run) || "the cause is unknown"));
  const { suite, file } = attempts[0]!;
  const times = failures.length === 1 ? "once" : `${failures.length} times`;
  return `- ${file ? `\`${file}\`` : `The \`${suite}\` suite`} failed ${times}: ${escaped([...causes].join("; "))}.`;
}

const LONGEST_DIAGNOSIS = 300;

function diagnosisOf({ suite, file, diagnosis = "" }: Result): string {
  if (diagnosis.length > LONGEST_DIAGNOSIS || /[.!?]\s/.test(diagnosis))
    throw new UserError(
      `${PUBLISHED}: the diagnosis of ${file ?? suite} must be one sentence of at most ${LONGEST_DIAGNOSIS} characters. Put the rest into the commit message`,
    );
  return diagnosis.replace(/\.$/, "");
}

/** A failed run has its error until somebody fills in the empty diagnosis. */
function lineOf({ error, diagnosis = "", ...run }: Result): string {
  return `${JSON.stringify(hasPassed(run) ? run : { ...run, ...(!diagnosis && { error }), diagnosis })}\n`;
}

/** A failure outlasts a change of the product, which may have nothing to do with it. */
function attemptsOf(runs: Result[]): Attempts {
  const last = runs.at(-1)!;
  return runs.filter((run) => run === last || (run.release === last.release && !hasPassed(run)));
}

export function reportOf(repository: string, suites: Record<string, { files?: string[] }>, all: Result[]): Report {
  const rows = Object.entries(suites).map(([name, { files }]) => ({
    name,
    count: files?.length ?? 1,
    files: runsOf(all, name, files).map(attemptsOf),
  }));
  const shown = rows.flatMap(({ files }) => files);
  const reruns = shown.filter((runs) => runs.length > 1 && hasPassed(runs.at(-1)!)).map(rerunLine);
  const hours = shown.reduce((sum, runs) => sum + runs.at(-1)!.seconds, 0) / 3600;
  const page = `# Results of the release suite

\`make test-release\` runs [every suite](../reference/support.md#test-coverage), with its
[stand-ins](../reference/support.md#stand-ins), and \`make release-report\` writes this page. A result is outdated once the product, the test
or a part of the harness that it uses has changed. The minutes are the sum over the last run of each file, although several files run at once. For the simulation,
they include waiting for the CPU. [The data](release.jsonl) has the result of each file.

| suite | result | passed tests | minutes | commit | date |
| --- | --- | ---: | ---: | --- | --- |
${rows.map(({ name, files, count }) => suiteRow(repository, name, files, count)).join("\n")}

Together, these runs took ${hours.toFixed(1)} hours.

## Passed only on a rerun

${reruns.join("\n") || "No test needed one."}
`;
  return { page, data: shown.flat().map(lineOf).join("") };
}
