import type { PublicStatus } from "../../ports";
import { type Position, positionOf } from "../../requests";

/** A learner starts no election, and so never reports its commit index. Its log is applied once it stands still. */
const LEARNER_MS = 5000;

/** The only voter of a cluster reports its old commit index for a moment, before it leads and commits the rest. */
const VOTER_MS = 200;

/** Tells from a reader's metrics when it has applied all committed entries of its log. */
export class Replay {
  private still: { applied: number; leads: boolean; since: number } | undefined;

  isComplete({ applied, committed = 0, leads, pending = 0 }: PublicStatus, now: number): boolean {
    // A new leader proposes its own attributes, which follow all other entries.
    if (applied < committed || (leads && pending > 0)) this.still = undefined;
    else if (this.still?.applied !== applied || this.still.leads !== leads) this.still = { applied, leads, since: now };
    return this.still !== undefined && now - this.still.since >= (committed > 0 ? VOTER_MS : LEARNER_MS);
  }
}

/** The position at which the member stopped. A reader that leads has added an empty entry, and one with its attributes. */
export function stoppedAt(status: PublicStatus): Position {
  return positionOf({ ...status, applied: status.applied - (status.leads ? 2 : 0) });
}
