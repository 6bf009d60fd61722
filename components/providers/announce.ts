import { access, type Findings } from "../../engine/driver";
import type { Named, Ports } from "../../engine/ports";
import type { CommonInputs } from "./base";
import type { Session } from "./session";

/** In an update, tells the status line which steps are coming, and who loses access in the whole update. */
export function announce(
  { command }: Session,
  { resourceUrn, dryRun }: CommonInputs,
  { steps, lockouts }: Pick<Findings, "steps" | "lockouts">,
): void {
  if (!dryRun) command.logOf(resourceUrn)?.predict(steps, lockouts);
}

/** Several resources check the cluster, but a preview warns once. */
export async function announceOtherUpdate(ports: Ports, cluster: Named, session: Session): Promise<void> {
  if (session.hasReadLease) return;
  session.hasReadLease = true;
  await access.warnOfOtherUpdate(ports, cluster);
}
