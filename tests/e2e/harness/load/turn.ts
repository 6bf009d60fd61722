import { mkdirSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { lock } from "../../../../tools/cache";
import { givenTurns } from "../../../../tools/testing/turns";
import { workFolder } from "../cluster/environment";

/** Three members and their clients keep almost one core busy, and the update and the control plane need another. */
const AT_ONCE = givenTurns() ?? Math.max(1, availableParallelism() >> 1);

/**
 * Runs `work` when few enough other test files have clients that write. On an overloaded machine writes fail whatever the
 * product does. The lock ends with this process.
 */
export async function inTurn<T>(work: () => Promise<T>, folder = workFolder, atOnce = AT_ONCE): Promise<T> {
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `turn-${Number(process.env.JEST_WORKER_ID ?? 0) % atOnce}.lock`);
  const release = await lock(file, "clients that write");
  try {
    return await work();
  } finally {
    release();
  }
}
