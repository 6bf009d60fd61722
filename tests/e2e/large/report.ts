import { writeFileSync } from "node:fs";
import { measuredCommit } from "../../../tools/commit";
import { repository } from "../harness/cluster/environment";
import { tableHead, tableLine } from "../harness/reports/rows";

export interface Row {
  operation: string;
  seconds: number;
  /** A line that the update has printed while it waited. */
  shown: string | undefined;
}

export function publish(rows: Row[], size: string, path = process.env.PULUMI_ETCD_LARGE_REPORT): void {
  const cells = rows.map(({ operation, seconds, shown }) => [operation, `${seconds} s`, shown ? `\`${shown}\`` : "-"]);
  const table = [...tableHead(["operation", "time", "last progress line"]), ...cells.map(tableLine)].join("\n");
  process.stderr.write(`${table}\n`);
  if (!path) return;
  const text = `# Large data

A database of ${size} in values of 64 KiB, with the default timeouts. Made by \`make test-large\`, one run.
A time is that of the whole \`pulumi up --skip-preview\`; for the snapshot, that of its Job.

[Stand-ins](../reference/support.md#stand-ins): all members share one node with two cores and one disk, and no client writes.
Other work on the machine counts in the times.
The slow disk is a cgroup limit on the writes of one member.

Code: ${measuredCommit(repository)}.

${table}
`;
  writeFileSync(path, text);
}
