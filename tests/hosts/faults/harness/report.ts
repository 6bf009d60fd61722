import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { measuredCommit } from "../../../../tools/commit";
import { type FaultRow, faultTable } from "../../../e2e/harness/reports/fault-report";

const introduction = (commit: string): string => `# Faults on hosts

\`make docs SUITE=host-faults\` measured these updates of [hosts](../hosts.md) once, at commit ${commit}, on ${availableParallelism()} cores.
A case that breaks off has no row.

[Stand-ins](../reference/support.md#stand-ins): the hosts are Debian containers with systemd that share one kernel and clock.
The tests run without the Pulumi CLI.

A client writes 20 times a second, or 4 times while machines come and go, and retries each write for 20 seconds.
*Lost* counts acknowledged writes that could not be read back. *Restarts* compares the starts of members with the expected number.`;

export function recordHostFault(row: FaultRow): void {
  process.stdout.write(`\n${faultTable([row])}\n`);
  const file = process.env.PULUMI_ETCD_HOST_FAULTS_ROWS;
  if (file) appendFileSync(file, `${JSON.stringify(row)}\n`);
}

/** Replaces the document with the rows of this run, when all test files have ended. */
export default function publish(): void {
  const { PULUMI_ETCD_HOST_FAULTS_ROWS: file = "", PULUMI_ETCD_HOST_FAULTS_REPORT: path } = process.env;
  if (!existsSync(file)) return;
  const lines = readFileSync(file, "utf8").trim().split("\n");
  rmSync(file);
  if (!path) return;
  const rows = lines.map((line) => JSON.parse(line) as FaultRow).sort((a, b) => b.group.localeCompare(a.group));
  writeFileSync(path, `${introduction(measuredCommit(__dirname))}\n\n${faultTable(rows)}\n`);
}
