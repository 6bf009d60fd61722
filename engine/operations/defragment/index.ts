import { type Operation, type Part, type Planning, wantedCluster } from "../../action";
import type { RequestRule } from "../../requests";
import { raisesQuota } from "../../restarts";
import { Defragmentation } from "./defragmentation";
import { type MaintenancePlan, partOf, planMaintenance } from "./plan";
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
    const token = review.due.defragment;
    if (token === undefined) return planAbove(update);
    // If the quota is about to be raised, the data need not fit the old one, and the `disarm` operation clears the alarm.
    const disarms = !raisesQuota(request.spec, previous);
    return planMaintenance((await update.look()).observation, request.spec, { token, disarms });
  },

  plan: partOf,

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
