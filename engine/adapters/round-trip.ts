/** A new connection to a member takes seven round trips until its first response. The rest allows for packet loss. */
const TRIPS_PER_CALL = 16;

const SAMPLES = 9;

/** Estimates the round-trip latency to the cluster from its recent response times. */
export class RoundTrip {
  #samples: number[] = [];

  note(ms: number): void {
    this.#samples = [...this.#samples, ms].slice(-SAMPLES);
  }

  /** The lower quartile, because a few slow responses are due to the server itself. */
  get ms(): number {
    const sorted = this.#samples.toSorted((a, b) => a - b);
    return sorted[sorted.length >> 2] ?? 0;
  }

  /** The time to add to a call's deadline for latency, in milliseconds. */
  get allowanceMs(): number {
    return Math.round(TRIPS_PER_CALL * this.ms);
  }
}
