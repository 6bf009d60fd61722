import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { dirname } from "node:path";
import { measuredCommit } from "../../../../tools/commit";
import { repository } from "../cluster/environment";
import { caseName, operationName } from "./case-names";
import { seconds, tableHead, tableLine } from "./rows";
import { type Judged, JudgedRows, marked } from "./verdicts";

/** One operation, and what clients noticed. */
export interface ReportRow extends Judged {
  case: string;
  operation: string;
  passes: number;
  restarts: number;
  writers: { name: string; acknowledged: number; failed: number; longestMs: number }[];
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
  writeFileSync(path, `${introduction()}\n${markdown(rows, rowsOfOthers(earlier, rows))}`);
}

/** The lines of an earlier report for cases that did not run. */
export function rowsOfOthers(report: string, rows: ReportRow[]): string[] {
  const cases = new Set(rows.map((row) => caseName(row.case)));
  const lines = report.split("\n").filter((line) => line.startsWith("| "));
  // Rows of a table with other columns do not fit.
  if (lines[0] !== tableLine(HEADINGS)) return [];
  return lines.slice(2).filter((line) => !cases.has(line.split(" | ")[0]?.slice(2) ?? ""));
}

function introduction(): string {
  return `# What clients notice of operations

Made by \`make test-full\` on the local Kubernetes, while two clients write 40 times a second each. Kubernetes, etcd,
cert-manager, Pulumi and the clients share ${cpus().length} cores. Each row is one run. [Speed](speed.md) has the durations.

[Stand-ins](../reference/support.md#stand-ins): one node, folders as volumes that the test
resizes itself, and local builds of Pulumi and the images. Rows up to 608230b1 had neither a DNS cache nor cert-manager's webhook.

- **FAILED**: the row missed a limit, in the quoted check. A case that breaks off before it is measured has no row.
- *(PetSet)*: made by \`make test-petsets\`, with a stand-in for KubeDB's controller.
- *through the Service*: only \`go\` writes, and signs in with a password. It fails only writes in flight when the leadership
  moves. After it has reconnected, each waiting write may ask for a new token, which is slow on a busy machine.
- *restarts*: pods that replaced others.
- *writes*, *failed*, *longest write*: \`go\` is Go's clientv3 without retries, \`node\` is etcd3 and tries for ten
  seconds in total. \`go\` may fail writes when leadership moves, a member is replaced or defragmented, or the only member
  restarts. Only a restore may fail writes of \`node\`, or lose acknowledged ones.
- *code*: the commit that the row measures, or the release that it led to.
  Rows of cb9b8f1 do not describe today's restore and \`storage.class\`,
  which try the data or the volume first.
`;
}

const HEADINGS = ["case", "operation", "passes", "restarts", "writes", "failed", "longest write", "code"];

export function markdown(rows: ReportRow[], others: string[] = [], code: string = measuredCommit(repository)): string {
  const cells = rows.map((row) => [
    caseName(row.case),
    marked(operationName(row.operation), row),
    String(row.passes),
    String(row.restarts),
    perWriter(row, (writer) => String(writer.acknowledged)),
    perWriter(row, (writer) => String(writer.failed)),
    perWriter(row, (writer) => seconds(writer.longestMs)),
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
