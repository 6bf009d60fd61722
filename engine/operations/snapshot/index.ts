import type { Action, Update } from "../../action";
import type { PlanStep } from "../../plan";
import { hasSnapshot, takeSnapshot } from "./take";

export { awaitJob, HeldUp, removeJob, removingJobs, runJob } from "./job";
export { failureOf } from "./job-outcome";
export { type Exit, holdUp, isRunning, isScheduled, type LiveJob, lastExit, ownPods, readJob } from "./job-pods";
export { keepData, keptName } from "./take";

const STEP: PlanStep = { kind: "take-snapshot" };

const snapshot: Action = {
  /** The CronJob's snapshots do not count, because they lack the newest data. */
  readOnly: async () => ({ steps: [STEP] }),
  plan: async ({ cluster }) => ({ steps: (await hasSnapshot(cluster, cluster.spec)) ? [] : [STEP] }),

  async run(running) {
    const { observation } = await running.look();
    if (await takeSnapshot(observation, running.request.spec)) running.journal.note(STEP, "UpdateDatabase");
  },
};

/** Takes a snapshot if the config asks for it, and this update has none yet. */
export async function takeSafetySnapshot(update: Update): Promise<void> {
  if (update.request.spec.backup?.before && !update.did(snapshot)) await update.do(snapshot);
}
