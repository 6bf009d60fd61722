import type { IncomingHttpHeaders } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

/** How long a read waits for pauses to end. An overloaded API server asks for up to 32 s. */
export const PATIENCE_MS = 60_000;

/** The pause that a server has asked for with `Retry-After`. All callers share it, so that no retry loop cuts it short. */
export class Pause {
  /** The response that has asked for it. */
  cause = { status: 0, detail: "" };
  #until = 0;

  get isOn(): boolean {
    return performance.now() < this.#until;
  }

  /** Returns whether the response asks for a pause. The statuses are those of client-go. */
  note(status: number, { "retry-after": after = "", date = "" }: IncomingHttpHeaders, message: string): boolean {
    const seconds = Math.ceil(Number(after) || (Date.parse(after) - (Date.parse(date) || Date.now())) / 1000);
    if (!(seconds > 0 && (status === 429 || status >= 500))) return false;
    const until = performance.now() + seconds * 1000;
    if (until > this.#until) {
      this.#until = until;
      this.cause = { status, detail: `the server has asked to wait ${seconds} s before the next request: ${message}` };
    }
    return true;
  }

  /** Waits for its end. Returns false at once if that is after `deadline`, a time of `performance.now()`. */
  async endsBy(deadline: number): Promise<boolean> {
    while (this.isOn && this.#until < deadline) await sleep(this.#until - performance.now());
    return !this.isOn;
  }
}
