import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seconds, tableHead, tableLine } from "../../e2e/harness/reports/rows";
import {
  ADD,
  BUSY,
  NEW_ISSUER,
  PLAIN_RESTART,
  REMOVE,
  ROTATE,
  SLOW_PROXY,
  UNCACHED,
  WITH_PODS,
  withPeers,
} from "../changes";
import { DNS_CACHE_SECONDS, HANDOVER_MS, PROXY_SYNC_SECONDS, USERS_ROUND_TRIP_MS } from "../settings";
import { type Harm, median, merge, missedGoals, type Result, type TimeRow } from "./results";

export const FILES = { data: "docs/reports/speed.json", page: "docs/reports/speed.md", readme: "README.md" };

const FIGURES = /(?<=<!-- written by make bench -->\n).*(?=<!-- end of figures -->)/s;
const TITLES = [ADD, REMOVE, NEW_ISSUER, ROTATE].map(({ title }) => title);
const HEADLINES = [...TITLES, ...TITLES.map(withPeers), WITH_PODS, PLAIN_RESTART];
const LOSSES = ["lost leases", "lost leaderships", "missed watch events"];
const HARM = [...LOSSES, "writes", "failed without retries", "failed with retries", "longest request"];
const LOADED = ["change", "time", "pod restarts", ...HARM, "lost writes"];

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
    cacheCost(results),
    busyClients(results),
    slowProxy(results),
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
  const changes = named(results, ...HEADLINES);
  const previews = [0, USERS_ROUND_TRIP_MS].flatMap((ms) => named(results, `preview, ${ms} ms`));
  const runs = [...new Set([...changes, ...previews].map(({ samplesMs }) => samplesMs.length))].sort().join(" or ");
  if (runs === "") return "This release has not been measured yet.";
  const [near, far] = previews.map(({ samplesMs }) => seconds(median(samplesMs)));
  return paragraphs(
    `Clients write, hold leases of 5 s, lead an election and watch a key. The three members have \`service.stableEndpoints\`
and are behind a DNS cache of ${DNS_CACHE_SECONDS} s. Pulumi is ${USERS_ROUND_TRIP_MS} ms away.
${runs === "1" ? "Each row is a single run." : `Times are medians of ${runs} runs, and the other figures cover all runs.`}`,
    table(LOADED, changes.map(loadedCells)),
    far && `A \`pulumi preview\` without changes takes ${far} from there, and ${near} beside the cluster.`,
  );
}

function cacheCost(results: Result[]): string | undefined {
  const rows = named(results, withPeers(ADD.title), UNCACHED);
  // Only the reference is known to be of the same run.
  const [cached] = rows;
  if (!cached?.reference) return undefined;
  const factor = (median(cached.samplesMs) / cached.reference.ms).toFixed(2);
  return paragraphs(
    "## The cost of a DNS cache",
    `With \`service.stablePeers\`, adding TLS behind the cache takes ${factor} times as long as without one.`,
    table(LOADED, rows.map(loadedCells)),
  );
}

function busyClients(results: Result[]): string | undefined {
  const cells = named(results, BUSY.ours, BUSY.plain).map((row) => [...loadedCells(row), count(row.load?.failedApart)]);
  if (cells.length === 0) return undefined;
  return paragraphs(
    "## Busy clients",
    "Further clients without retries write 1,000 times a second, and in bursts of 200 twice a second.",
    table([...LOADED, `failed more than ${HANDOVER_MS} ms from a handover`], cells),
  );
}

function slowProxy(results: Result[]): string | undefined {
  const rows = named(results, SLOW_PROXY.usual, SLOW_PROXY.longer);
  if (rows.length === 0) return undefined;
  return paragraphs(
    "## A slow kube-proxy",
    `With a \`minSyncPeriod\` of ${PROXY_SYNC_SECONDS} s, a Service may send clients to a terminating member for that long. On such a cluster,
set \`pod.shutdownDelaySeconds\` to more than that period. Each row is a rolling restart with \`service.stablePeers\`.`,
    table(LOADED, rows.map(loadedCells)),
  );
}

function named(results: Result[], ...names: string[]): TimeRow[] {
  const times = results.filter((row) => "samplesMs" in row);
  return names.flatMap((name) => times.filter(({ what }) => what === name));
}

function loadedCells({ what, samplesMs, load }: TimeRow): string[] {
  const figures = load ? [count(load.restarts), ...harmCells(load), count(load.lost)] : [];
  return [what, `${Math.round(median(samplesMs) / 1000)} s`, ...figures];
}

function harmCells(harm: Harm): string[] {
  const { lostLeases, lostLeaderships, missedEvents, writes, failedOnce, failedRetrying, longestMs } = harm;
  const counts = [lostLeases, lostLeaderships, missedEvents, writes, failedOnce, failedRetrying];
  return [...counts.map(count), `${count(longestMs)} ms`];
}

function count(value: number | undefined): string {
  return value === undefined ? "not measured" : Math.round(value).toLocaleString("en-US");
}

function table(head: string[], rows: string[][]): string {
  return rows.length > 0 ? [...tableHead(head), ...rows.map(tableLine)].join("\n") : "";
}

function paragraphs(...texts: (string | false | undefined)[]): string {
  return texts.filter(Boolean).join("\n\n");
}
