import type { HttpAnswer } from "../etcd";

const TIMEOUT_MS = 5000;

/** After so long without a look, a member may have had a leader and be in another election. */
const KNOWN_MS = 10_000;

const NO_LEADER = /^etcd_server_has_leader 0$/m;

/** A page of the member's metrics port; undefined without an answer. */
type Get = (path: string, timeoutMs: number) => Promise<HttpAnswer | undefined>;

/**
 * Whether a member is ready. /readyz waits for a leader, which carries it over an election. Without a quorum every look would
 * wait again, so a member that has used up the time is asked first whether it knows a leader by now.
 */
export class Readiness {
  #stalledAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly get: Get,
    private readonly now: () => number = () => performance.now(),
  ) {}

  async isReady(): Promise<boolean> {
    const hasStalled = this.now() - this.#stalledAt < KNOWN_MS;
    if (hasStalled && NO_LEADER.test((await this.get("/metrics", TIMEOUT_MS))?.body ?? "")) {
      this.#stalledAt = this.now();
      return false;
    }
    const asked = this.now();
    const isReady = (await this.get("/readyz", TIMEOUT_MS))?.status === 200;
    // A timer may fire a moment early.
    this.#stalledAt = !isReady && this.now() - asked > 0.9 * TIMEOUT_MS ? this.now() : Number.NEGATIVE_INFINITY;
    return isReady;
  }
}
