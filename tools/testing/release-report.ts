import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository } from "../cluster/clone.ts";
import { hasPassed, isCurrent, lastResults, PUBLISHED, type Result } from "./results.ts";
import { SUITES } from "./suites.ts";

function verdict(results: Result[], pieces: number): string {
  const passed = results.filter(hasPassed);
  const current = passed.filter((result) => isCurrent(repository, result));
  const counts = Object.entries({
    passed: current.length,
    "passed on earlier code": passed.length - current.length,
    "**failed**": results.length - passed.length,
    "**did not run**": pieces - results.length,
  }).filter(([, count]) => count > 0);
  return counts.map(([words, count]) => (count === pieces ? words : `${count} of ${pieces} files ${words}`)).join(", ");
}

function row(name: string, results: Result[], pieces: number): string {
  const total = (key: "passed" | "seconds"): number => results.reduce((all, result) => all + result[key], 0);
  const each = (pick: (result: Result) => string): string => [...new Set(results.map(pick))].join(", ");
  const when = [each(({ commit }) => commit), each(({ endedAt }) => endedAt.slice(0, 10))];
  return `| ${[name, verdict(results, pieces), total("passed"), Math.ceil(total("seconds") / 60), ...when].join(" | ")} |`;
}

const suites = Object.entries(SUITES).map(([name, { files }]) => ({
  name,
  pieces: files?.length ?? 1,
  results: lastResults(repository, name, files),
}));

const lines = suites.flatMap(({ results }) => results.map((result) => `${JSON.stringify(result)}\n`));
writeFileSync(join(repository, PUBLISHED), lines.join(""));
writeFileSync(
  join(repository, "docs/reports/release.md"),
  `# Results of the release suite

\`make test-release\` runs [every suite](../reference/support.md#what-was-tested-against-what), with its
[stand-ins](../reference/support.md#stand-ins), and \`make release-report\` writes this page. A result holds as long as only docs and other
tests change. The minutes add up those of the files, of which several run at once, and those of the simulation include its
waits for the processor. [The data](release.jsonl) has a line for each file.

| suite | result | passed tests | minutes | commit | date |
| --- | --- | ---: | ---: | --- | --- |
${suites.map(({ name, results, pieces }) => row(name, results, pieces)).join("\n")}
`,
);
