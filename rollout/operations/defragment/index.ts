import { type Operation, wantedCluster } from "../../action";
import { NO_SPACE } from "../../walk";
import { Defragmentation } from "./defragmentation";
import { type MaintenancePlan, planMaintenance } from "./plan";
import { readStorage, storageNotes } from "./storage";

export { readStorage, storageNotes } from "./storage";

/** Compacts the history and defragments the members, one at a time. */
export const defragment: Operation<MaintenancePlan> = {
  requests: [
    {
      kind: "defragment",
      isTooEarly: ({ observation, previous }) => !observation.workload || !previous,
      caseOf: () => ({ isBegun: false, isCalledFor: false, obstacle: async () => undefined }),
    },
  ],

  async due(update) {
    const { defragment: token } = update.review.due;
    if (token === undefined) return undefined;
    return planMaintenance((await update.look()).observation, update.request.spec, token);
  },

  async plan(planning, { steps, notes, leader }) {
    const { observation } = await planning.look();
    const after = { observation: { ...observation, ...(leader !== undefined && { leader }) }, hasOtherLeader: true };
    return { steps, notes, after, health: { disarms: [NO_SPACE] } };
  },

  async run(running, { token }) {
    await new Defragmentation(wantedCluster(running.request, await running.look()), token, running.journal).run();
  },

  async remarks(planning) {
    if (planning.did(defragment)) return {};
    const { cluster, pods } = (await planning.live()).observation;
    return { notes: storageNotes(await readStorage(cluster, pods)), place: "last" };
  },
};
