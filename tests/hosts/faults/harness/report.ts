import { type FaultRow, faultTable } from "../../../e2e/harness/reports/fault-report";

export function recordHostFault(row: Omit<FaultRow, "group">): void {
  process.stdout.write(`\n${faultTable([row as FaultRow])}\n`);
}
