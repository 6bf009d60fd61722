import { mkdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { lock } from "../../../../tools/cache";
import { givenTurns } from "../../../../tools/testing/turns";
import { workFolder } from "../cluster/environment";

/** Three members and their clients keep almost one core busy, and the update and the control plane need another. */
const AT_ONCE = givenTurns() ?? Math.max(1, availableParallelism() >> 1);

type Wait = { from: number; until?: number };
const waits: Wait[] = [];

/** A clock that stands still while this file waits for its turn. */
function ownTime(): number {
  const now = performance.now();
  return waits.reduce((time, { from, until = now }) => time - (until - from), now);
}

/** Fails if `work` takes longer than this. The time for which other files make it wait says nothing about it, and does not count. */
export function withinOwnTime<T>(limitMs: number, work: () => Promise<T> | T): Promise<T> {
  const end = ownTime() + limitMs;
  const { promise: overdue, reject } = Promise.withResolvers<never>();
  const timer = setInterval(() => {
    if (ownTime() > end) reject(new Error(`it took longer than ${limitMs} ms, without the waits for its turn`));
  }, 500);
  return Promise.race([overdue, Promise.resolve().then(work)]).finally(() => clearInterval(timer));
}

/**
 * Runs `work` when few enough other test files have clients that write. On an overloaded machine writes fail whatever the
 * product does. The lock ends with this process.
 */
export async function inTurn<T>(work: () => Promise<T>, folder = workFolder, atOnce = AT_ONCE): Promise<T> {
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `turn-${Number(process.env.JEST_WORKER_ID ?? 0) % atOnce}.lock`);
  const wait: Wait = { from: performance.now() };
  waits.push(wait);
  const release = await lock(file, "clients that write").finally(() => {
    wait.until = performance.now();
  });
  try {
    return await work();
  } finally {
    release();
  }
}
