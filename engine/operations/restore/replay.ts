import type { PublicStatus } from "../../ports";

/** A learner starts no election, and so never reports its commit index. Its log is applied once it stands still. */
const LEARNER_MS = 5000;

/** The only voter of a cluster reports its old commit index for a moment, before it leads and commits the rest. */
const VOTER_MS = 200;

/** Tells from a reader's metrics when it has applied all committed entries of its log. */
export class Replay {
  private still: { applied: number; since: number } | undefined;

  isComplete({ applied, committed = 0, leads, pending = 0 }: PublicStatus, now: number): boolean {
    // A new leader proposes its own attributes, which follow all other entries.
    if (applied < committed || (leads && pending > 0)) this.still = undefined;
    else if (this.still?.applied !== applied) this.still = { applied, since: now };
    return this.still !== undefined && now - this.still.since >= (committed > 0 ? VOTER_MS : LEARNER_MS);
  }
}
