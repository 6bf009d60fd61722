import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seconds, tableHead, tableLine } from "../../e2e/harness/reports/rows";
import {
  ADD,
  BUSY,
  CHANGES,
  GITOPS,
  NEW_ISSUER,
  PLAIN_RESTART,
  REMOVE,
  ROTATE,
  SLOW_PROXY,
  TWO_PLAIN_RESTARTS,
  UNCACHED,
  WITH_PODS,
  withoutClients,
  withPeers,
} from "../changes";
import { PHASES, WAITS } from "../phases";
import { DISTANCES_MS, DNS_CACHE_SECONDS, HANDOVER_MS, PROXY_SYNC_SECONDS, USERS_ROUND_TRIP_MS } from "../settings";
import { LEAK } from "./goals";
import { isOperation, operationsTable, WAYS } from "./operations";
import { type Harm, median, merge, missedGoals, type Result, type TimeRow } from "./results";

export const FILES = { data: "docs/reports/speed.json", page: "docs/reports/speed.md", readme: "README.md" };

const FIGURES = /(?<=<!-- written by make bench -->\n).*(?=<!-- end of figures -->)/s;
const TITLES = [ADD, REMOVE, NEW_ISSUER, ROTATE].map(({ title }) => title);
const ALL_CHANGES = [...TITLES, ...TITLES.map(withPeers), WITH_PODS, PLAIN_RESTART];
const LOSSES = ["lost leases", "lost leaderships", "missed watch events"];
const HARM = [...LOSSES, "writes", "failed without retries", "failed with retries", "longest request"];
const LOADED = ["change", "time", "pod restarts", ...HARM, "lost writes"];

const LATENCY = "The milliseconds in a row's name are the round-trip latency from Pulumi to the API server.";
const COMMAND_PROFILE = `Besides restarting the members, the command runs the app and plans, which takes as long as a preview, and runs the apply command for each
stage. Both compile the TypeScript app. The rest is health checks, leadership transfers, and for TLS waiting for cert-manager and DNS.`;

/** Puts one row into the files of the repository at `root`. */
export function publish(root: string, latest: Result): void {
  const read = (file: string): string => readFileSync(join(root, file), "utf8");
  const results = merge(JSON.parse(read(FILES.data)), latest);
  writeFileSync(join(root, FILES.data), `[\n${results.map((result) => JSON.stringify(result)).join(",\n")}\n]\n`);
  writeFileSync(join(root, FILES.page), page(results));
  writeFileSync(join(root, FILES.readme), withFigures(read(FILES.readme), results));
}

const LEAK_METHOD = `Each time runs from the start of the update until a watch with the leaked key gets its last event. It knows every member.
Three members have \`tls.issuer\`, DNS caches answers for ${DNS_CACHE_SECONDS} s, Pulumi is ${USERS_ROUND_TRIP_MS} ms away, and clients write and hold leases.
The applications reload their files, so neither remedy restarts one.`;

export function withFigures(readme: string, results: Result[]): string {
  if (!FIGURES.test(readme)) throw new Error(`README.md has no place for the figures: nothing matches ${FIGURES}`);
  return readme.replace(FIGURES, () => `${headlines(results)}\n`);
}

export function page(results: Result[]): string {
  const quiet = results
    .filter((row) => "samplesMs" in row)
    .filter((row) => !row.load && !row.phases && !isOperation(row));
  const isRotation = ({ what }: Result): boolean => what.startsWith("rotat");
  const isCommand = ({ what }: Result): boolean => Object.values(GITOPS).some((title) => what.startsWith(title));
  const isLeak = ({ what }: Result): boolean => what.startsWith(LEAK);
  const missed = results.filter((row) => "samplesMs" in row && !isOperation(row)).flatMap(missedGoals);
  const rolled = results
    .filter((row) => "outcome" in row)
    .map(({ what, outcome, harm }) => [what, outcome, ...harmCells(harm)]);
  return paragraphs(
    "# Speed",
    "[The data](speed.json) has the commit and the runs of each row. Compare times only within a table.",
    tlsChanges(results),
    operations(results),
    waits(results),
    cacheCost(results),
    busyClients(results),
    slowProxy(results),
    timeSection("## Certificate rotation", quiet.filter(isRotation)),
    timeSection("## A leaked key", quiet.filter(isLeak), LEAK_METHOD),
    timeSection("## cdk8s and GitOps", quiet.filter(isCommand), COMMAND_PROFILE),
    timeSection(
      "## Previews and other timings",
      quiet.filter((row) => !isRotation(row) && !isCommand(row) && !isLeak(row)),
    ),
    rolled.length > 0 &&
      "## Changing TLS without this package\n\nHere Kubernetes rolls out the final manifests by itself. Each row is one run.",
    table(["what", "outcome", ...HARM], rolled),
    origin(results.filter((row) => "outcome" in row)),
    missed.length > 0 && `## Missed goals\n\n${missed.map((goal) => `- ${goal}`).join("\n")}`,
    readFileSync(join(__dirname, "method.txt"), "utf8"),
  );
}

function timeSection(heading: string, rows: (TimeRow & Result)[], introduction = LATENCY): string | undefined {
  if (rows.length === 0) return undefined;
  const cells = rows.map(({ what, samplesMs, reference }) => [
    what,
    seconds(median(samplesMs)),
    seconds(Math.max(...samplesMs)),
    String(samplesMs.length),
    reference ? `${reference.name}: ${seconds(reference.ms)}` : "-",
  ]);
  return paragraphs(
    heading,
    introduction,
    table(["what", "median", "slowest", "runs", "compared with"], cells),
    origin(rows),
  );
}

/** A line for each machine. */
function origin(results: Result[]): string {
  return [...Map.groupBy(results, ({ machine }) => machine)]
    .map(([machine, rows]) => {
      const commits = new Intl.ListFormat("en-GB").format(new Set(rows.map(({ commit }) => commit)));
      return `The code of ${commits} was measured on ${machine}.`;
    })
    .join("\n");
}

function conditions(rows: TimeRow[]): string {
  const runs = [...new Set(rows.map(({ samplesMs }) => samplesMs.length))].sort().join(" or ");
  const repeated = `Times are medians of ${runs} runs, and the other figures cover all runs.`;
  return `Three members have \`tls.issuer\`. DNS caches answers for ${DNS_CACHE_SECONDS} s, and Pulumi is a simulated ${USERS_ROUND_TRIP_MS} ms away. The clients write, hold leases of 5 s
and watch a key. They load new certificates and switch between http and https by themselves. ${runs === "1" ? "Each row is a single run." : repeated}`;
}

/** What the README shows. */
function headlines(results: Result[]): string {
  const rows = named(results, ...TITLES, withPeers(NEW_ISSUER.title), PLAIN_RESTART);
  if (rows.length === 0) return "This release has not been measured yet.";
  const cells = rows.map(({ what, samplesMs, load }) => [
    what === PLAIN_RESTART ? "for comparison: an ordinary rolling update" : what,
    `${wholeSeconds(samplesMs)}${samplesMs.length > 1 ? ` (${wholeSeconds([Math.max(...samplesMs)])})` : ""}`,
    count(load!.restarts),
    `${count(load!.failedOnce + load!.failedRetrying)} of ${count(load!.writes)}`,
    `${count(load!.longestMs)} ms`,
    ...[load!.lost, load!.lostLeases, load!.missedEvents].map(count),
  ]);
  const losses = ["Lost writes", "Lost leases", "Missed watch events"];
  return paragraphs(
    `${conditions(rows)}${rows.some(({ samplesMs }) => samplesMs.length > 1) ? " The slowest run is in parentheses." : ""} [Speed](${FILES.page}) has the method and the machine.`,
    table(["Change", "Time", "Pod restarts", "Failed writes", "Longest request", ...losses], cells),
  );
}

function tlsChanges(results: Result[]): string | undefined {
  const rows = named(results, ...ALL_CHANGES);
  if (rows.length === 0) return undefined;
  return paragraphs("## TLS changes", conditions(rows), table(LOADED, rows.map(loadedCells)), origin(rows));
}

function operations(results: Result[]): string | undefined {
  const rows = results.filter((row) => "samplesMs" in row).filter(isOperation);
  if (rows.length === 0) return undefined;
  const runs = Object.values(WAYS).flatMap((way) => {
    const most = Math.max(0, ...rows.filter(({ what }) => what.includes(`${way},`)).map((row) => row.samplesMs.length));
    return most > 0 ? `${most} for ${way}` : [];
  });
  const [before, after] = readFileSync(join(__dirname, "operations.txt"), "utf8").trim().split("\n\nTABLE\n\n");
  const medians = `Times with little data are medians, and the number of runs is ${new Intl.ListFormat("en-GB").format(runs)}. The others are single runs.`;
  return paragraphs(
    "## Other operations",
    before,
    table(...operationsTable(rows)),
    `${medians}\n${origin(rows)}`,
    after,
  );
}

function waits(results: Result[]): string | undefined {
  const [plain] = named(results, TWO_PLAIN_RESTARTS);
  const tables = CHANGES.map(({ title }) => {
    const ours = named(results, ...DISTANCES_MS.map((ms) => withoutClients(title, ms))).filter(({ phases }) => phases);
    if (!plain || ours.length < DISTANCES_MS.length) return { rows: [], text: "" };
    const rows = [...ours, plain];
    const line = (name: string, cell: (row: TimeRow) => string): string[] => [name, ...rows.map(cell)];
    const tenths = (ms: number): string => (Math.max(0, ms) / 1000).toFixed(1);
    const ratio = (ms: number, { reference }: TimeRow): string => (reference ? (ms / reference.ms).toFixed(2) : "-");
    const text = table(
      [title, "nearby", `${USERS_ROUND_TRIP_MS} ms away`, TWO_PLAIN_RESTARTS],
      [
        ...WAITS.map((name, index) => line(name, ({ phases }) => tenths(phases![index]!))),
        line("total", ({ samplesMs }) => tenths(median(samplesMs))),
        line("total of each run", ({ samplesMs }) => samplesMs.map(tenths).join(", ")),
        line("ratio", (row) => ratio(median(row.samplesMs), row)),
        line("goal", (row) => ratio(row.limitMs ?? 0, row)),
      ],
    );
    return { rows, text };
  });
  const rows = tables.flatMap((each) => each.rows);
  if (rows.length === 0) return undefined;
  return paragraphs(
    "## Where the time goes",
    "Three members have `tls.issuer`, and no clients. The figures are seconds, and each is the median of its own row.",
    ...tables.map(({ text }) => text),
    origin(rows),
    readFileSync(join(__dirname, "waits.txt"), "utf8").trim(),
  );
}

function cacheCost(results: Result[]): string | undefined {
  const rows = named(results, withPeers(ADD.title), UNCACHED);
  // Only the reference is known to be of the same run.
  const [cached, ...uncached] = rows;
  if (!cached?.reference) return undefined;
  const factor = (median(cached.samplesMs) / cached.reference.ms).toFixed(2);
  return paragraphs(
    "## DNS caching",
    `With \`service.stablePeers\`, adding TLS behind the cache takes ${factor} times as long as without one.`,
    table(LOADED, uncached.map(loadedCells)),
    origin(rows),
  );
}

function busyClients(results: Result[]): string | undefined {
  const rows = named(results, ...Object.values(BUSY));
  if (rows.length === 0) return undefined;
  const cells = rows.map((row) => [...loadedCells(row), count(row.load?.failedApart)]);
  const phases = rows.map(({ what, samplesMs, reference, phases = [] }) => [
    what,
    ...phases.map((ms) => wholeSeconds([ms])),
    reference ? (median(samplesMs) / reference.ms).toFixed(2) : "1",
  ]);
  return paragraphs(
    "## Busy clients",
    "Additional clients without retries write 1,000 times a second, and in bursts of 200 twice a second.",
    table([...LOADED, `failed more than ${HANDOVER_MS} ms from a handover`], cells),
    `These clients and the members fill both cores, so Pulumi needs several times as long as usual to start and to compile the program. Meanwhile the
clients write more data, which the members then have to load. The next table shows where the time goes.`,
    table(["change", ...PHASES, "ratio of the whole times"], phases),
    origin(rows),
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
    origin(rows),
  );
}

function named(results: Result[], ...names: string[]): (TimeRow & Result)[] {
  const times = results.filter((row) => "samplesMs" in row);
  return names.flatMap((name) => times.filter(({ what }) => what === name));
}

function loadedCells({ what, samplesMs, load }: TimeRow): string[] {
  const figures = load ? [count(load.restarts), ...harmCells(load), count(load.lost)] : [];
  return [what, wholeSeconds(samplesMs), ...figures];
}

function harmCells(harm: Harm): string[] {
  const { lostLeases, lostLeaderships, missedEvents, writes, failedOnce, failedRetrying, longestMs } = harm;
  const counts = [lostLeases, lostLeaderships, missedEvents, writes, failedOnce, failedRetrying];
  return [...counts.map(count), `${count(longestMs)} ms`];
}

function wholeSeconds(samplesMs: number[]): string {
  return `${Math.round(median(samplesMs) / 1000)} s`;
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
