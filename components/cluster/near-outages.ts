import * as pulumi from "@pulumi/pulumi";
import { withCode, withKeyPrefix } from "../../config";
import { keyPrefix } from "../arguments/key-prefix";
import type { Membership } from "../resources/dynamic";

/** With this exit code, Pulumi's language host adds no message of its own to those that the program has logged. */
const ERROR_WAS_LOGGED = 32;

/**
 * Fails an update that leaves an outage near, so that a scheduled job raises an alarm. A resource that fails would stop all
 * others, and the remedy may be among them. So the program goes on, and only ends with an error.
 */
export function failIfOutageIsNear(membership: Membership): void {
  if (pulumi.runtime.isDryRun()) return;
  const startedAt = Date.now();
  membership.outages.apply(async (found) => {
    // The state keeps what an earlier update has found.
    if (!found || found.at < startedAt) return;
    for (const line of found.lines)
      await pulumi.log.error(withCode("ETCD_OUTAGE_NEAR", withKeyPrefix(line, keyPrefix())), membership);
    // An inline program of the Automation API shares its process, and fails by the logged error alone.
    if (process.env.PULUMI_NODEJS_MONITOR) process.exitCode = ERROR_WAS_LOGGED;
  });
}
