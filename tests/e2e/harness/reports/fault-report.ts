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

Outcome of updates of three members during which something goes wrong. Made by \`make test-faults\` on the local Kubernetes.
Two clients write 40 times a second each.

[Stand-ins](../reference/support.md#stand-ins): one machine, an external issuer that the test
plays, folders as volumes, and local builds of Pulumi and the images. Tables up to 608230b1 had neither a DNS cache nor cert-manager's webhook.

- **FAILED**: the row missed a limit, in the quoted check. A case that breaks off before it is measured has no row.
- *restarts*: pods that replaced others, and the expected number, or its range if timing decides.
- *two not ready*: two members had no ready pod at the same moment. Members that have not joined yet or have left
  count, too, so scaling and migration show this without a restart.
- *lost*: acknowledged writes that could not be read back. Only a restore may lose any: those after its snapshot.
- *failed*, *longest write*: of the client that retries, which tries for ten seconds in total. It may fail writes only
  while the cluster cannot serve: with invalid or untrusted certificates, a full quota, no quorum, or during a restore.
- *state reached*: which update reached the state of the config. Afterwards a preview found no changes.
- *Code*: the commit that a table measures, or the release that it led to.
  Tables of cb9b8f1 do not describe today's restore, recover, replace
  and move to another StorageClass, which try the data or the volume first.`;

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
