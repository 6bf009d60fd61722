import { CodedError, type FailureCode } from "../../config";
import { ANY_FAILURE, type Clock, expected, type FailureKind, isFailure } from "../ports";
import { codeOf, Refusal } from "./refusal";

/** A wait timed out. The message says what it was waiting for, and the last reason why that had not happened. */
export class DeadlineError extends CodedError {
  override readonly name = "DeadlineError";
}

const SHORTEST_PAUSE_MS = 40;

/** For waits that often keep clients without service. A long one spares the API server, at 2 % of its time or less. */
export const URGENT = { intervalMs: (waitedMs: number): number => Math.min(Math.max(100, waitedMs / 50), 1000) };

/** Most waits finish before they first check for work in progress. */
const WORK_INTERVAL_MS = 10_000;

/** An ordinary step finishes before its wait reports what it is waiting for. A longer wait repeats the report. */
const EXPLAIN = { afterMs: WORK_INTERVAL_MS, everyMs: 15_000 };

/** Work in progress whose duration grows with the amount of data. */
export interface Work {
  /** Such as `etcd-3 receives the data of the leader`. */
  doing: string;
  /** How far this work may extend the total wait, in milliseconds. */
  longestMs: number;
}

export interface WaitOptions {
  clock: Pick<Clock, "monotonic" | "paused" | "sleep">;
  deadlineMs: number;
  /** The time from the start of one call of `look` to the next, in milliseconds, so that distance adds no delay. */
  intervalMs?: number | ((waitedMs: number) => number);
  /** Replaces the pause if it can tell when to look again. Resolves to false if it cannot. */
  nextChange?: (() => Promise<boolean>) | undefined;
  /** Whether the wait is usually shorter than one interval. If so, polling starts with shorter intervals. */
  soon?: boolean;
  /** What is awaited, such as `etcd-1 to be ready`. */
  what: string;
  /** The code of a timeout, unless a failed call explains it better. */
  code: FailureCode;
  /** Checks for work in progress. The deadline restarts each time this finds any. */
  work?: (() => Promise<Work | undefined>) | undefined;
  /** The only kind of failure to retry. By default, all kinds are retried. */
  only?: FailureKind;
  /** Whether `look` tells the user what is awaited. */
  explainsItself?: boolean;
  /** Shows the user what is awaited, any work in progress, and failed calls to Kubernetes. */
  show?: (line: string) => void;
}

/** Checks whether the awaited state has been reached. Returns `done` with the result, or the reason why not. */
export type Poll<T> = () => Promise<{ done: T } | string>;

/**
 * Polls `look` until it is done. Throws `DeadlineError` with the last reason once the deadline has passed. A failed
 * call counts as a reason, because it may be transient. A `FatalError` or a programming error ends the wait.
 */
export async function waitFor<T>(options: WaitOptions, look: Poll<T>): Promise<T> {
  const { clock, deadlineMs, intervalMs = 250, soon, work } = options;
  const now = (): number => clock.monotonic() - (clock.paused?.() ?? 0);
  const start = now();
  let end = start + deadlineMs;
  let asked = start;
  let explainAt = options.explainsItself ? Number.POSITIVE_INFINITY : start + EXPLAIN.afterMs;
  let shown: string | undefined;
  for (;;) {
    let cause: Error | undefined;
    const lookedAt = clock.monotonic();
    const outcome = await look().catch((error: Error) => {
      if (options.only) expected(error, options.only);
      if (isFailure(error, ...ANY_FAILURE) && error.rejection?.rule === "too-large")
        throw new FatalError("ETCD_TOO_LARGE", error.message, { cause: error });
      // Report the failure, or it would look as if a member were slow.
      if (isFailure(error, ...ANY_FAILURE) && error.kind !== "no-answer" && error.message !== shown)
        options.show?.(`trying again: ${error.message}`);
      shown = error.message;
      cause = error;
      return reasonOf(error);
    });
    if (typeof outcome !== "string") return outcome.done;
    if (work && now() >= Math.min(asked + WORK_INTERVAL_MS, end)) {
      const found = await work().catch(reasonOf);
      asked = now();
      if (typeof found === "object") {
        end = Math.max(end, Math.min(asked + deadlineMs, start + found.longestMs));
        explainAt = asked + EXPLAIN.everyMs;
        options.show?.(`${found.doing} (${Math.round((asked - start) / 1000)} s)`);
      }
    }
    if (now() >= end)
      throw new DeadlineError(
        timeoutCode(options.code, cause),
        `waited ${Math.round((end - start) / 1000)} s for ${options.what}: ${outcome}`,
        {
          cause,
        },
      );
    if (now() >= explainAt) {
      options.show?.(`waiting for ${options.what}: ${outcome}`);
      explainAt = now() + EXPLAIN.everyMs;
    }
    const share = Math.max(SHORTEST_PAUSE_MS, Math.round((now() - start) / 8));
    const interval = typeof intervalMs === "number" ? intervalMs : Math.round(intervalMs(now() - start));
    // A failing server gets the whole interval to recover.
    const spentMs = cause ? 0 : clock.monotonic() - lookedAt;
    const pauseMs = Math.max(Math.min(interval, SHORTEST_PAUSE_MS), interval - spentMs);
    if (!(await options.nextChange?.())) await clock.sleep(soon ? Math.min(pauseMs, share) : pauseMs);
  }
}

/** An unresponsive member is only a symptom, so keep the wait's code. An outage or a missing permission has its own fix. */
function timeoutCode(awaited: FailureCode, cause: Error | undefined): FailureCode {
  return cause && codeOf(cause) !== "ETCD_NO_ANSWER" ? codeOf(cause) : awaited;
}

function reasonOf(error: Error): string {
  if (error instanceof FatalError) throw error;
  return failedStep(error).message;
}

/**
 * Returns the error if the wait timed out with the cluster reachable. Rethrows any other, since an outage proves
 * nothing.
 */
export function overdue(error: unknown): DeadlineError {
  if (error instanceof DeadlineError && !isFailure(error.cause, "unreached")) return error;
  throw error;
}

/** Returns the error that a step failed with. Rethrows programming errors. */
export function failedStep(error: unknown): Error {
  const isOwn = error instanceof DeadlineError || error instanceof FatalError || error instanceof Refusal;
  return isOwn ? error : expected(error, ...ANY_FAILURE);
}

/** Ignores problems that clear within a few seconds. Returns the last result of `check`, or undefined if it cleared. */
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
export class FatalError extends CodedError {
  override readonly name: string = "FatalError";
}

/** Starts a read before it is needed. A failure surfaces where the promise is awaited, and is ignored if it never is. */
export function early<T>(read: Promise<T>): Promise<T> {
  read.catch(() => {});
  return read;
}
