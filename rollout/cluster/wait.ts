import { CodedError, type FailureCode } from "../../config";
import { ANY_FAILURE, type Clock, expected, type FailureKind, isFailure } from "../ports";
import { codeOf, Refusal } from "./refusal";

/** A wait has reached its deadline. The message says what was awaited, and the last reason why it had not happened. */
export class DeadlineError extends CodedError {
  override readonly name = "DeadlineError";
}

const SHORTEST_PAUSE_MS = 40;

/** Most waits are over before they ask for work. */
const WORK_INTERVAL_MS = 10_000;

/** An ordinary step is over before its wait says what it waits for. A longer one repeats that. */
const EXPLAIN = { afterMs: WORK_INTERVAL_MS, everyMs: 15_000 };

/** Something that goes on, and that takes longer the more data there is. */
export interface Work {
  /** Such as `etcd-3 receives the data of the leader`. */
  doing: string;
  /** How long the whole wait may last because of it, in milliseconds. */
  longestMs: number;
}

export interface WaitOptions {
  clock: Pick<Clock, "monotonic" | "paused" | "sleep">;
  deadlineMs: number;
  /** Pause between two calls of `look`, in milliseconds. */
  intervalMs?: number;
  /** Whether it usually takes less than one pause. The first pauses are then shorter. */
  soon?: boolean;
  /** What is awaited, such as `etcd-1 to be ready`. */
  what: string;
  /** The code of a timeout, unless a failed call explains it better. */
  code: FailureCode;
  /** The deadline counts from the last time that this found some. */
  work?: (() => Promise<Work | undefined>) | undefined;
  /** The one kind of failure that does not end the wait. Default: all kinds. */
  only?: FailureKind;
  /** Whether `look` tells the user what is awaited. */
  explainsItself?: boolean;
  /** Shows the user what is awaited, the work, and failed calls to Kubernetes. */
  show?: (line: string) => void;
}

/** Checks whether the awaited state is reached. Returns `done` with the result, or the reason why not yet. */
export type Poll<T> = () => Promise<{ done: T } | string>;

/**
 * Calls `look` until it is done. Throws `DeadlineError` with the last reason when the deadline has passed. A
 * failed call counts as a reason, because its cause may pass. `FatalError` or a programming error ends the wait.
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
    const outcome = await look().catch((error: Error) => {
      if (options.only) expected(error, options.only);
      // Otherwise it would seem that a member is slow.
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
    await clock.sleep(soon ? Math.min(intervalMs, share) : intervalMs);
  }
}

/** A silent member is a symptom of whatever was awaited. An outage or a missing permission has its own remedy. */
function timeoutCode(awaited: FailureCode, cause: Error | undefined): FailureCode {
  return cause && codeOf(cause) !== "ETCD_NO_ANSWER" ? codeOf(cause) : awaited;
}

function reasonOf(error: Error): string {
  if (error instanceof FatalError) throw error;
  return failedStep(error).message;
}

/** Returns the error of a wait that saw the cluster to its end. Throws any other again: an outage proves nothing. */
export function overdue(error: unknown): DeadlineError {
  if (error instanceof DeadlineError && !isFailure(error.cause, "unreached")) return error;
  throw error;
}

/** Returns the error with which a step has failed. Throws a programming error again. */
export function failedStep(error: unknown): Error {
  const isOwn = error instanceof DeadlineError || error instanceof FatalError || error instanceof Refusal;
  return isOwn ? error : expected(error, ...ANY_FAILURE);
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
export class FatalError extends CodedError {
  override readonly name: string = "FatalError";
}

/** A read that is begun before it is needed. It fails where it is awaited, and not at all if nobody awaits it. */
export function early<T>(read: Promise<T>): Promise<T> {
  read.catch(() => {});
  return read;
}
