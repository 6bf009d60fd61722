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

/** Prints a table for each group. */
export function printFaults(): void {
  for (const [group, rows] of Map.groupBy(rowFile.read() ?? [], (row) => row.group))
    process.stdout.write(`\n${group}\n\n${faultTable(rows)}\n`);
}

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
