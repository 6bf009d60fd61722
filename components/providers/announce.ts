import { type Findings, type PlanReport, printWarnings } from "../../engine";
import type { CommonInputs } from "./base";
import type { Session } from "./session";

/**
 * Prints the warnings about a resource's steps. In an update, also tells the status line which steps are coming.
 * `lockouts`: those of the whole update, if an earlier resource has already warned about some.
 */
export function announce(
  { report }: { report: PlanReport },
  { command }: Session,
  { resourceUrn, dryRun }: CommonInputs,
  findings: Pick<Findings, "steps" | "warnings" | "lockouts">,
  lockouts: Findings["lockouts"] = findings.lockouts,
): void {
  printWarnings(report, findings, dryRun);
  if (!dryRun) command.logOf(resourceUrn)?.predict(findings.steps, lockouts);
}
