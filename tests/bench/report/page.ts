import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chart } from "./chart";
import { median, merge, type Result, type Row, seconds, type TimeRow, verdict, type WritesRow } from "./results";

const TIMES = ["what", "median", "connections", "reference", "ratio", "time allowed", "other goals", "verdict"];
const PHASES = ["what", "before the first restart", "a member is down", "between restarts", "after the last restart"];
const WRITES = ["what", "outcome", "writes", "failed", "longest write", "without quorum"];

/** Puts one row into the page and the chart in `folder`. */
export function publish(folder: string, latest: Result): void {
  const data = join(folder, "speed.json");
  const results = merge(existsSync(data) ? JSON.parse(readFileSync(data, "utf8")) : [], latest);
  mkdirSync(folder, { recursive: true });
  writeFileSync(data, `[\n${results.map((result) => JSON.stringify(result)).join(",\n")}\n]\n`);
  writeFileSync(join(folder, "speed.md"), page(results));
  writeFileSync(join(folder, "speed.svg"), chart(results.filter((result) => "samplesMs" in result)));
}

export function cells(row: Row): string[] {
  if ("stepMs" in row) return [row.what, seconds(row.stepMs)];
  if ("phasesMs" in row) return [row.what, ...row.phasesMs.map(seconds)];
  return "harm" in row ? writesCells(row) : timeCells(row);
}

function page(results: Result[]): string {
  const runs = [...new Set(results.map(({ run }) => run))].sort();
  const table = (head: string[], key: "samplesMs" | "harm" | "phasesMs" | "stepMs"): string => {
    const rows = results.filter((row) => key in row).map((row) => [...cells(row), runs.indexOf(row.run) + 1]);
    if (rows.length === 0) return "Not measured.";
    const names = [...head, "run"];
    return [names, names.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
  };
  return `# Speed

Made by \`make bench\`. Milliseconds are the round trip from Pulumi to the API server. A time and its reference come from the
same run, so compare ratios rather than seconds.

![Times against their goals](speed.svg)

${table(TIMES, "samplesMs")}

## Where the time goes

${table(PHASES, "phasesMs")}

${readFileSync(join(__dirname, "profile.txt"), "utf8")}
A rotation has these steps, which an update without changes lacks. They wait for cert-manager to make RSA keys and sign them, and
for the kubelet to put the new files into the pods. The first one cannot run beside the second: members must trust the CA
before it signs their certificates.

${table(["what", "median"], "stepMs")}

## What clients notice

${table(WRITES, "harm")}

## Runs and hardware

${runs.map((run, index) => `${index + 1}. ${run}`).join("\n")}

${readFileSync(join(__dirname, "method.txt"), "utf8")}`;
}

function timeCells(row: TimeRow): string[] {
  const { samplesMs, reference, goal, counts } = row;
  const ms = median(samplesMs);
  const range = `${seconds(Math.min(...samplesMs))} to ${seconds(Math.max(...samplesMs))}`;
  return [
    row.what,
    `${seconds(ms)} (${samplesMs.length > 1 ? `${samplesMs.length} samples, ${range}` : "one sample"})`,
    String(row.connections),
    reference ? `${reference.name}: ${seconds(reference.ms)}` : "-",
    reference ? (ms / reference.ms).toFixed(2) : "-",
    goal ? `${seconds(goal.limitMs)} (${goal.text})` : "-",
    counts.map(([name, found, limit]) => `${name}: ${found} (${limit} allowed)`).join(", ") || "-",
    verdict(row),
  ];
}

function writesCells({ what, outcome, harm }: WritesRow): string[] {
  const failed = `go ${harm.failed.go}, node ${harm.failed.node}`;
  return [what, outcome, String(harm.writes), failed, seconds(harm.longestMs), seconds(harm.withoutQuorumMs)];
}
