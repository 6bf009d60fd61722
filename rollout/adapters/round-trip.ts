/** A new connection to a member takes seven round trips until its first answer. The rest is for lost packets. */
const TRIPS_PER_CALL = 16;

const SAMPLES = 9;

/** How far away the cluster is, by the time that its last answers took. */
export class RoundTrip {
  #samples: number[] = [];

  note(ms: number): void {
    this.#samples = [...this.#samples, ms].slice(-SAMPLES);
  }

  /** What the distance adds to the deadline of a call, in milliseconds. A few slow answers are the server's own. */
  get allowanceMs(): number {
    const sorted = this.#samples.toSorted((a, b) => a - b);
    return Math.round(TRIPS_PER_CALL * (sorted[sorted.length >> 2] ?? 0));
  }
}
