import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type FaultRow, faultTable, mergeFaults } from "../../e2e/harness/reports/fault-report";

const INTRODUCTION = `# Faults on hosts

Outcome of updates of three members on [hosts](../hosts.md) during which something goes wrong. Made by
\`make test-host-faults\` with Debian's systemd and SSH server. A client writes 20 times a second; while
machines come, go or lose their data, 4 times.

[Stand-ins](../reference/support.md#stand-ins): the hosts are containers that share one kernel and clock, so a wrong clock is
not tested and a loss of power only kills processes. The tests call the engine without the Pulumi CLI.

- **FAILED**: the row missed a limit, in the quoted check. A case that breaks off before it is measured has no row.
- *restarts*: how often a member began to serve, and the expected number, or its range if timing decides. "two not ready"
  means that two members were down together.
- *lost*: acknowledged writes that could not be read back. The limit is 0.
- *failed*, *longest write*: of a client that retries, with attempts of 1.5 seconds for 20 seconds in total. None may fail.
- *state reached*: which update reached the state of the config. Afterwards a preview found no changes.
- *Code*: the commit that a table measures, or the release that it led to.`;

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
