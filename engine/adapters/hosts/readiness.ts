import type { HttpAnswer } from "../etcd";

const TIMEOUT_MS = 5000;

/** After this long without a check, a member may have had a leader and be in another election. */
const KNOWN_MS = 10_000;

const NO_LEADER = /^etcd_server_has_leader 0$/m;

/** Fetches a page from the member's metrics port. Undefined if there is no response. */
type Get = (path: string, timeoutMs: number) => Promise<HttpAnswer | undefined>;

/**
 * Whether a member is ready. /readyz waits for a leader, so it rides out an election. Without a quorum, every check
 * would wait again. So after a timeout, the next check first asks the metrics whether the member has a leader.
 */
export class Readiness {
  #stalledAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly now: () => number = () => performance.now()) {}

  async isReady(get: Get): Promise<boolean> {
    const hasStalled = this.now() - this.#stalledAt < KNOWN_MS;
    if (hasStalled && NO_LEADER.test((await get("/metrics", TIMEOUT_MS))?.body ?? "")) {
      this.#stalledAt = this.now();
      return false;
    }
    const asked = this.now();
    const isReady = (await get("/readyz", TIMEOUT_MS))?.status === 200;
    // A timer may fire a moment early.
    this.#stalledAt = !isReady && this.now() - asked > 0.9 * TIMEOUT_MS ? this.now() : Number.NEGATIVE_INFINITY;
    return isReady;
  }
}
