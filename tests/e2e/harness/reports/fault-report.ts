import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { measuredCommit } from "../../../../tools/commit";
import { repository } from "../cluster/environment";
import { seconds, tableHead, tableLine } from "./rows";
import { type Judged, JudgedRows, marked } from "./verdicts";

/** Outcome of one fault. */
export interface FaultRow extends Judged {
  /** Title of its table. */
  group: string;
  during: string;
  fault: string;
  /** How many pods replaced others, and the expected number. */
  restarts: number;
  needed: [least: number, most: number];
  /** Acknowledged writes of both clients, and how many of them were lost. */
  written: number;
  lost: number;
  /** Failed writes of the client that retries, and its longest write. */
  failed: number;
  longestMs: number;
  /** Whether two members were down at the same time. */
  twoDown: boolean;
  /** How the cluster reached the state of the config. */
  reached: string;
}

const rowFile = new JudgedRows<FaultRow>("faults.jsonl");

export function recordFault(row: FaultRow): void {
  rowFile.add(row);
}

/** Prints the tables of this run, and replaces the tables with the same titles in the document. */
export function publishFaults(path = process.env.PULUMI_ETCD_E2E_FAULTS_REPORT): void {
  const rows = rowFile.read();
  if (!rows) return;
  process.stdout.write(`\n${mergeFaults("", rows)}\n`);
  if (!path) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, mergeFaults(existsSync(path) ? readFileSync(path, "utf8") : "", rows));
}

/** Replaces the tables of these rows' groups in the document, and keeps all others. */
export function mergeFaults(document: string, rows: FaultRow[], introduction = INTRODUCTION): string {
  const sections = new Map<string, string>();
  for (const section of document.split(/^(?=## )/m).slice(1)) {
    const [, heading = ""] = /^## (.*)$/m.exec(section) ?? [];
    sections.set(heading, section.trimEnd());
  }
  const code = `Code: ${measuredCommit(repository)}.`;
  for (const group of new Set(rows.map((row) => row.group))) {
    sections.set(group, `## ${group}\n\n${code}\n\n${faultTable(rows.filter((row) => row.group === group))}`);
  }
  return [introduction, ...[...sections].sort(([a], [b]) => a.localeCompare(b)).map(([, text]) => text)]
    .join("\n\n")
    .concat("\n");
}

const INTRODUCTION = `# Faults

Each row is one run of an end-to-end test in which something goes wrong during an update of three members. \`make docs\` updates the
rows of the suite \`main\`, and \`make docs SUITE=faults\` adds the long tests. Each table names its commit. A row that fails a check
says so, and a test that breaks off earlier has no row.

Two clients write 40 times a second each, and a write is lost if it was acknowledged and cannot be read back. The failed and the
longest writes are those of the client that retries for ten seconds. The restarts stand beside the expected number, or its range
if timing decides. The state of the config counts as reached when a preview finds no changes.

Two test files run at once on one machine, which can delay a write, so take times from [Speed](speed.md). The local Kubernetes
has a DNS cache, and [stand-ins](../reference/support.md#stand-ins): folders as volumes, and local builds of Pulumi and the images.`;

const HEADINGS = ["during", "fault", "restarts", "writes", "lost", "failed", "longest write", "state reached"];

export function faultTable(rows: FaultRow[]): string {
  const cells = rows.map((row) => [
    row.during,
    marked(row.fault, row),
    restartsOf(row),
    String(row.written),
    String(row.lost),
    String(row.failed),
    seconds(row.longestMs),
    row.reached,
  ]);
  return [...tableHead(HEADINGS), ...cells.map(tableLine)].join("\n");
}

function restartsOf({ restarts, needed: [least, most], twoDown }: FaultRow): string {
  const compared = least === most ? ` of ${least}` : ` (${least} to ${most})`;
  return `${restarts}${compared}${twoDown ? ", two not ready" : ""}`;
}
