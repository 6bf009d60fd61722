import { type FaultRow, faultTable } from "../../../e2e/harness/reports/fault-report";

export function recordHostFault(row: FaultRow): void {
  process.stdout.write(`\n${faultTable([row])}\n`);
}
