import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { measuredCommit } from "../../../tools/commit";
import { seconds as inSeconds, tableHead, tableLine } from "../../e2e/harness/reports/rows";
import type { Tally } from "./config-maps";

const PAGE = join(__dirname, "../../../docs/reports/apiserver.md");
const [BEGIN, END] = ["<!-- figures: written by make docs SUITE=apiserver -->", "<!-- end of figures -->"];

export interface Row {
  hosts: number;
  step: string;
  /** Number of starts by systemd. */
  restarts: { etcd: number; apiserver: number };
  seconds: number;
  once: Tally;
  retrying: Tally;
}

const HEAD = [
  "hosts",
  "step",
  "restarts of etcd",
  "restarts of kube-apiserver",
  "duration",
  "failed without retries",
  "failed with retries",
  "longest write with retries",
  "commit",
];

/** Writes lines into the table of the report, instead of those for the same numbers of hosts. */
export function writeFigures(lines: string[]): void {
  if (!process.env.UPDATE_DOCS) return;
  const text = readFileSync(PAGE, "utf8");
  const [from, to] = [text.indexOf(BEGIN) + BEGIN.length, text.indexOf(END)];
  if (from < BEGIN.length || to < from) throw new Error(`${PAGE} has no place for the figures`);
  const hostsOf = (line: string) => /^\| \d+ \|/.exec(line)?.[0];
  const measured = new Set(lines.map(hostsOf));
  const kept = text
    .slice(from, to)
    .split("\n")
    .filter((line) => hostsOf(line) && !measured.has(hostsOf(line)));
  const rows = [...kept, ...lines].sort((a, b) => Number.parseInt(a.slice(2), 10) - Number.parseInt(b.slice(2), 10));
  const table = [...tableHead(HEAD), ...rows].join("\n");
  writeFileSync(PAGE, `${text.slice(0, from)}\n\n${table}\n\n${text.slice(to)}`);
}

/** A line of the table. */
export function line({ hosts, step, restarts, seconds, once, retrying }: Row): string {
  const failed = ({ failed, writes }: Tally) => `${failed.length} of ${writes}`;
  const counts = [restarts.etcd, restarts.apiserver].map(String);
  return tableLine([
    String(hosts),
    step,
    ...counts,
    `${seconds.toFixed(0)} s`,
    failed(once),
    failed(retrying),
    inSeconds(retrying.longestMs),
    measuredCommit(__dirname),
  ]);
}
