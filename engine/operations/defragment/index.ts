import { type Operation, type Part, type Planning, wantedCluster } from "../../action";
import { NO_SPACE } from "../../members";
import type { RequestRule } from "../../requests";
import { raisesQuota } from "../../restarts";
import { Defragmentation } from "./defragmentation";
import { probeWarnings } from "./liveness";
import { type MaintenancePlan, planMaintenance } from "./plan";
import { readStorage, storageNotes } from "./storage";
import { planAbove, shortageWarnings } from "./threshold";

export { disarm } from "./disarm";
export { readStorage, storageNotes } from "./storage";

export const DEFRAGMENT: RequestRule = {
  kind: "defragment",
  isTooEarly: ({ observation, previous }) => !observation.workload || !previous,
  caseOf: () => ({ isBegun: false, isCalledFor: false, problem: async () => undefined }),
};

/** Compacts the history and defragments the members, one at a time. */
export const defragment: Operation<MaintenancePlan> = {
  readOnly: "skip",

  async due(update) {
    const { request, review, previous } = update;
    const { observation } = await update.look();
    const { defragment: token, ...others } = review.due;
    // If the quota is about to be raised, the data need not fit the old one, and the `disarm` operation clears the alarm.
    const disarms = !raisesQuota(request.spec, previous);
    if (token !== undefined) return planMaintenance(observation, request.spec, { token, disarms });
    // A preview cannot know the database sizes of members whose data this update replaces.
    return previous && Object.keys(others).length === 0 ? planAbove(observation, request.spec) : undefined;
  },

  async plan(planning, { task, steps, notes, leader }) {
    const { observation } = await planning.look();
    const after = { observation: { ...observation, ...(leader !== undefined && { leader }) }, hasOtherLeader: true };
    const kind = task.token === undefined ? "defragment" : undefined;
    return { steps, notes, warnings: await probeWarnings(observation), after, kind, health: { disarms: [NO_SPACE] } };
  },

  async run(running, { task }) {
    await new Defragmentation(wantedCluster(running.request, await running.look()), task, running.journal).run();
  },
};

export async function mentionFreeSpace(planning: Planning): Promise<Part> {
  const { observation } = await planning.live();
  const { cluster, pods } = observation;
  // A new token defragments every member, but after a compaction, which may make the copy fit.
  const hasToken = planning.review.due.defragment !== undefined;
  const warnings = hasToken ? [] : await shortageWarnings(observation, planning.request.spec);
  const notes = planning.did(defragment) ? [] : storageNotes(await readStorage(cluster, pods));
  return { notes, warnings, place: "last" };
}
