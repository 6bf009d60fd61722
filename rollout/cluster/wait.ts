import type { Clock } from "../ports";

/** A wait has reached its deadline. The message says what was awaited, and the last reason why it had not happened. */
export class DeadlineError extends Error {
  override readonly name = "DeadlineError";
}

const SHORTEST_PAUSE_MS = 40;

export interface WaitOptions {
  clock: Pick<Clock, "monotonic" | "sleep">;
  deadlineMs: number;
  /** Pause between two calls of `look`, in milliseconds. */
  intervalMs?: number;
  /** Whether it usually takes less than one pause. The first pauses are then shorter. */
  soon?: boolean;
  /** What is awaited, such as `etcd-1 to be ready`. */
  what: string;
}

/** Checks whether the awaited state is reached. Returns `done` with the result, or the reason why not yet. */
export type Look<T> = () => Promise<{ done: T } | string>;

/**
 * Calls `look` until it is done. Throws `DeadlineError` with the last reason when the deadline has passed. An error
 * that `look` throws counts as a reason, because the API server may be unreachable for a moment; only `FatalError` ends
 * the wait.
 */
export async function waitFor<T>(options: WaitOptions, look: Look<T>): Promise<T> {
  const { intervalMs = 250, soon } = options;
  const start = options.clock.monotonic();
  const end = start + options.deadlineMs;
  for (;;) {
    const outcome = await look().catch((error: Error) => {
      if (error instanceof FatalError) throw error;
      return error.message;
    });
    if (typeof outcome !== "string") return outcome.done;
    if (options.clock.monotonic() >= end) {
      const seconds = Math.round(options.deadlineMs / 1000);
      throw new DeadlineError(`waited ${seconds} s for ${options.what}: ${outcome}`);
    }
    const share = Math.max(SHORTEST_PAUSE_MS, Math.round((options.clock.monotonic() - start) / 8));
    await options.clock.sleep(soon ? Math.min(intervalMs, share) : intervalMs);
  }
}

/** A problem that ends within some seconds does not count. Returns what `check` has found last; undefined if it ended. */
export async function lastingProblem<T>(
  clock: Pick<Clock, "sleep">,
  check: () => Promise<T | undefined>,
): Promise<T | undefined> {
  let found: T | undefined;
  for (let attempt = 0; attempt < 5; attempt++) {
    if (attempt > 0) await clock.sleep(1000);
    found = await check();
    if (found === undefined) return undefined;
  }
  return found;
}

/** An error that waiting cannot fix. */
export class FatalError extends Error {
  override readonly name: string = "FatalError";
}

/** A read that is begun before it is needed. It fails where it is awaited, and not at all if nobody awaits it. */
export function early<T>(read: Promise<T>): Promise<T> {
  read.catch(() => {});
  return read;
}
