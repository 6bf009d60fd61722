import type { Clock } from "../ports";

/**
 * Smaller differences are ignored, because the API server and hosts report whole seconds, and the report takes time to
 * arrive.
 */
const TOLERANCE_MS = 5000;

/** This machine's clocks. `now` is corrected if the clock of the API server or of the hosts differs. */
export class SystemClock implements Clock {
  /**
   * @param serverTime Returns the time of the API server or of the hosts, in milliseconds since 1970; undefined if it is
   * not known.
   * @param woken Called at the end of each sleep.
   */
  constructor(
    private readonly serverTime: () => number | undefined = () => undefined,
    private readonly woken: () => void = () => {},
  ) {}

  now(): number {
    const here = this.machine();
    const there = this.serverTime() ?? here;
    return Math.abs(there - here) > TOLERANCE_MS ? there : here;
  }

  machine(): number {
    return Date.now();
  }

  monotonic(): number {
    return performance.now();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, ms)).then(this.woken);
  }
}
