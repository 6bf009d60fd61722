import { type Named, type Ports, runningUpdate } from "../../engine";
import type { Session } from "./session";

/** Warns once per preview. It runs before the checks, which may refuse a cluster that is in the middle of an update. */
export async function warnOfOtherUpdate(ports: Ports, cluster: Named, session: Session): Promise<void> {
  if (session.hasReadLease) return;
  session.hasReadLease = true;
  const holder = await runningUpdate(ports, cluster);
  if (holder === undefined) return;
  ports.report.warn?.(
    `another update is running (${holder}). This preview starts from the cluster as it is now, so its steps may finish or undo that update, and its errors may be temporary. Preview again when it has ended`,
  );
}
