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

export function printReport(): void {
  const rows = rowFile.read();
  if (rows) process.stdout.write(`\n${markdown(rows)}\n`);
}

const HEADINGS = ["case", "operation", "rolling restarts", "pod restarts", "acknowledged writes", "failed writes"];

export function markdown(rows: ReportRow[]): string {
  const cells = rows.map((row) => [
    caseName(row.case),
    marked(operationName(row.operation), row),
    String(row.passes),
    String(row.restarts),
    perWriter(row, (writer) => String(writer.acknowledged)),
    perWriter(row, (writer) => String(writer.failed)),
  ]);
  const lines = cells.map(tableLine).sort(byCase);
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
