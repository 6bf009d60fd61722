import { printFaults } from "../reports/fault-report";
import { printReport } from "../reports/report";
import { skipReason } from "./environment";

export default function tearDown(): void {
  if (skipReason() !== undefined) return;
  printReport();
  printFaults();
}
