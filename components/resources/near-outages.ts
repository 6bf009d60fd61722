import * as pulumi from "@pulumi/pulumi";
import { withCode } from "../../config";
import type { HostRollout, Membership } from "./dynamic";

/** With this exit code, Pulumi's language host adds no message of its own to those that the program has logged. */
const ERROR_WAS_LOGGED = 32;

/**
 * Fails the update if an outage is imminent, so that a scheduled job alerts someone. Failing a resource would stop all
 * other resources, one of which may be the fix. So the program runs to the end and then exits with an error.
 */
export function failIfOutageIsNear(verified: Membership | HostRollout): void {
  if (pulumi.runtime.isDryRun()) return;
  const startedAt = Date.now();
  verified.outages.apply(async (found) => {
    // Ignore findings that a previous update left in the state.
    if (!found || found.at < startedAt) return;
    for (const [index, line] of found.lines.entries())
      await pulumi.log.error(withCode(found.codes?.[index] ?? "ETCD_OUTAGE_NEAR", line), verified);
    // An inline Automation API program shares its process, so leave the exit code alone. The logged error fails it.
    if (process.env.PULUMI_NODEJS_MONITOR) process.exitCode = ERROR_WAS_LOGGED;
  });
}
