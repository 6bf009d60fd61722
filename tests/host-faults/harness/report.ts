import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type FaultRow, faultTable, mergeFaults } from "../../e2e/harness/reports/fault-report";

const INTRODUCTION = `# Faults on hosts

Outcome of updates of three members on [hosts](../hosts.md) during which something goes wrong. Made by
\`make test-host-faults\` on Debian machines with systemd, an SSH server and etcd. A client writes 20 times a second.

- *restarts*: how often a member began to serve, and the expected number, or its range if timing decides. "two at the same
  time" means that two members were down together.
- *lost*: acknowledged writes that could not be read back.
- *failed*, *longest write*: of a client that retries, with attempts of 1.5 seconds for 20 seconds in total.
- *state reached*: which update reached the state of the config. Afterwards a preview found no changes.

A host with a wrong clock is missing: these machines are containers, which share the clock of their computer.`;

export function recordHostFault(row: FaultRow): void {
  process.stdout.write(`\n${faultTable([row])}\n`);
  const file = process.env.PULUMI_ETCD_HOST_FAULTS_ROWS;
  if (file) appendFileSync(file, `${JSON.stringify(row)}\n`);
}

/**
 * Writes the tables of this run into the document, when all test files have ended. A run of all files replaces all tables.
 */
export default function publish(): void {
  const { PULUMI_ETCD_HOST_FAULTS_ROWS: file = "", PULUMI_ETCD_HOST_FAULTS_REPORT: path } = process.env;
  if (!existsSync(file)) return;
  const lines = readFileSync(file, "utf8").trim().split("\n");
  rmSync(file);
  if (!path) return;
  const isPart = process.argv.some((word) => word.endsWith(".test.ts"));
  const before = isPart && existsSync(path) ? readFileSync(path, "utf8") : "";
  const rows = lines.map((line) => JSON.parse(line) as FaultRow);
  writeFileSync(path, mergeFaults(before, rows, INTRODUCTION));
}
