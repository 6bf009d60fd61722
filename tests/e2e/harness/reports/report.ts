import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { measuredCommit } from "../../../../tools/commit";
import { repository } from "../cluster/environment";
import { caseName, operationName } from "./case-names";
import { tableHead, tableLine } from "./rows";
import { type Judged, JudgedRows, marked } from "./verdicts";

/** One operation, and what clients noticed. */
export interface ReportRow extends Judged {
  case: string;
  operation: string;
  passes: number;
  restarts: number;
  writers: { name: string; acknowledged: number; failed: number }[];
}

const rowFile = new JudgedRows<ReportRow>("report.jsonl");

export function reportRow(row: ReportRow): void {
  rowFile.add(row);
}

/** Prints the table, and updates the file PULUMI_ETCD_E2E_REPORT: rows of cases that did not run stay as they are. */
export function publishReport(path = process.env.PULUMI_ETCD_E2E_REPORT): void {
  const rows = rowFile.read();
  if (!rows) return;
  process.stdout.write(`\n${markdown(rows)}\n`);
  if (!path) return;
  mkdirSync(dirname(path), { recursive: true });
  const earlier = existsSync(path) ? readFileSync(path, "utf8") : "";
  writeFileSync(path, `${INTRODUCTION}\n${markdown(rows, rowsOfOthers(earlier, rows))}`);
}

/** The lines of an earlier report for cases that did not run. */
export function rowsOfOthers(report: string, rows: ReportRow[]): string[] {
  const cases = new Set(rows.map((row) => caseName(row.case)));
  const lines = report.split("\n").filter((line) => line.startsWith("| "));
  // Rows of a table with other columns do not fit.
  if (lines[0] !== tableLine(HEADINGS)) return [];
  return lines.slice(2).filter((line) => !cases.has(line.split(" | ")[0]?.slice(2) ?? ""));
}

const INTRODUCTION = `# What clients notice of operations

Each row is one run of an end-to-end test on the local Kubernetes, at the commit in its last column. \`make docs\` updates the rows
of the tests that \`.ci/run\` runs, and \`make docs SUITE=operations\` adds the long ones. Two test files usually run at once on one machine, so
this page has no times: [Speed](speed.md) has them.

Two clients write 40 times a second each. \`go\` is Go's clientv3 without retries, which may fail writes while the leadership moves,
a member is replaced or defragmented, or the only member restarts. \`node\` is etcd3 for Node, and retries for ten seconds. Only a
restore may fail its writes or lose acknowledged ones. A row that fails a check says so, and a test that breaks off earlier has no row.

The cluster has one node, a DNS cache, folders as volumes, and local builds of Pulumi and the images. In the rows with "(PetSet)",
KubeDB's controller is [a stand-in](../reference/support.md#stand-ins), too.
`;

const HEADINGS = [
  "case",
  "operation",
  "rolling restarts",
  "pod restarts",
  "acknowledged writes",
  "failed writes",
  "commit",
];

export function markdown(rows: ReportRow[], others: string[] = [], code: string = measuredCommit(repository)): string {
  const cells = rows.map((row) => [
    caseName(row.case),
    marked(operationName(row.operation), row),
    String(row.passes),
    String(row.restarts),
    perWriter(row, (writer) => String(writer.acknowledged)),
    perWriter(row, (writer) => String(writer.failed)),
    code,
  ]);
  const lines = [...others, ...cells.map(tableLine)].sort(byCase);
  return `${[...tableHead(HEADINGS), ...lines].join("\n")}\n`;
}

/** Sorts by case. Operations of one case keep their order. */
function byCase(a: string, b: string): number {
  const [caseA = "", caseB = ""] = [a, b].map((line) => line.split(" | ")[0]);
  return caseA.localeCompare(caseB);
}

function perWriter(row: ReportRow, value: (writer: ReportRow["writers"][number]) => string): string {
  return row.writers.map((writer) => `${writer.name} ${value(writer)}`).join(", ") || "-";
}
