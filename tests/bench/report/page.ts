import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seconds, tableHead, tableLine } from "../../e2e/harness/reports/rows";
import { ADD, NEW_ISSUER, PLAIN_RESTART, REMOVE, ROTATE, WITH_PODS } from "../changes";
import { DNS_CACHE_SECONDS, USERS_ROUND_TRIP_MS } from "../settings";
import { type Harm, median, merge, missedGoals, type Result, type TimeRow } from "./results";

export const FILES = { data: "docs/reports/speed.json", page: "docs/reports/speed.md", readme: "README.md" };

const FIGURES = /(?<=<!-- written by make bench -->\n).*(?=<!-- end of figures -->)/s;
const HEADLINES = [...[ADD, REMOVE, NEW_ISSUER, ROTATE].map(({ title }) => title), WITH_PODS, PLAIN_RESTART];
const HARM = ["writes", "failed without retries", "failed with retries", "longest request"];

/** Puts one row into the files of the repository at `root`. */
export function publish(root: string, latest: Result): void {
  const read = (file: string): string => readFileSync(join(root, file), "utf8");
  const results = merge(JSON.parse(read(FILES.data)), latest);
  writeFileSync(join(root, FILES.data), `[\n${results.map((result) => JSON.stringify(result)).join(",\n")}\n]\n`);
  writeFileSync(join(root, FILES.page), page(results));
  writeFileSync(join(root, FILES.readme), withFigures(read(FILES.readme), results));
}

export function withFigures(readme: string, results: Result[]): string {
  if (!FIGURES.test(readme)) throw new Error(`README.md has no place for the figures: nothing matches ${FIGURES}`);
  return readme.replace(FIGURES, () => `${headlines(results)}\n`);
}

export function page(results: Result[]): string {
  const times = results.filter((row) => "samplesMs" in row);
  const timeCells = times.map(({ what, samplesMs, reference, commit }) => [
    what,
    seconds(median(samplesMs)),
    samplesMs.map((ms) => (ms / 1000).toFixed(1)).join(", "),
    reference ? `${reference.name}: ${seconds(reference.ms)}` : "-",
    commit,
  ]);
  const rolled = results
    .filter((row) => "outcome" in row)
    .map(({ what, outcome, harm, commit }) => [what, outcome, ...harmCells(harm), commit]);
  return paragraphs(
    "# Speed",
    headlines(results),
    times.length > 0 && "## All times",
    table(["what", "median", "seconds of each run", "compared with", "commit"], timeCells),
    times.flatMap(missedGoals).join("\n"),
    [...new Set(results.map(({ commit, machine }) => `Commit ${commit} was measured on ${machine}.`))].join("\n"),
    rolled.length > 0 &&
      "## Changing TLS without this package\n\nHere Kubernetes rolls out the final manifests by itself. Each row is one run.",
    table(["what", "outcome", ...HARM, "commit"], rolled),
    readFileSync(join(__dirname, "method.txt"), "utf8"),
  );
}

/** What the README shows. */
function headlines(results: Result[]): string {
  const named = (name: string): TimeRow[] =>
    results.filter((row) => "samplesMs" in row).filter(({ what }) => what === name);
  const changes = HEADLINES.flatMap(named);
  const previews = [0, USERS_ROUND_TRIP_MS].flatMap((ms) => named(`preview, ${ms} ms`));
  const runs = [...new Set([...changes, ...previews].map(({ samplesMs }) => samplesMs.length))].sort().join(" or ");
  if (runs === "") return "This release has not been measured yet.";
  const cells = changes.map(({ what, samplesMs, load }) => [
    what,
    `${Math.round(median(samplesMs) / 1000)} s`,
    ...(load ? [String(load.restarts), ...harmCells(load), String(load.lost)] : []),
  ]);
  const [near, far] = previews.map(({ samplesMs }) => seconds(median(samplesMs)));
  return paragraphs(
    `Two clients write to three members with \`service.stableEndpoints\`, behind a DNS cache of ${DNS_CACHE_SECONDS} s, and Pulumi is ${USERS_ROUND_TRIP_MS} ms away.
${runs === "1" ? "Each row is a single run." : `Times are medians of ${runs} runs, and the figures of the writes cover all runs.`}`,
    table(["change", "time", "pod restarts", ...HARM, "lost writes"], cells),
    far && `A \`pulumi preview\` without changes takes ${far} from there, and ${near} beside the cluster.`,
  );
}

function harmCells({ writes, failedOnce, failedRetrying, longestMs }: Harm): string[] {
  const count = (value: number): string => Math.round(value).toLocaleString("en-US");
  return [count(writes), count(failedOnce), count(failedRetrying), `${count(longestMs)} ms`];
}

function table(head: string[], rows: string[][]): string {
  return rows.length > 0 ? [...tableHead(head), ...rows.map(tableLine)].join("\n") : "";
}

function paragraphs(...texts: (string | false | undefined)[]): string {
  return texts.filter(Boolean).join("\n\n");
}
