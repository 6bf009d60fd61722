import { MAX_REPLICAS } from "../../../config";
import { type Operation, type Part, withNewVolumes } from "../../action";
import { refuse } from "../../cluster";
import { DESTRUCTIVE, dueSource, owedBy, readLedger } from "../../requests";
import { DataRestore } from "./restore";
import { planRestore } from "./restore-plan";
import { readRestoreState } from "./restore-state";
import { siteOf } from "./target-of";

export { assertClaimsRetained } from "./claim-retention";
export { deleteClaims as deleteRestoreClaims } from "./on-kubernetes";
export { restores } from "./request";
export { firstRestore, recordFirstRestore } from "./restore-first";
export { planRestore } from "./restore-plan";
export { callOffStep } from "./restore-steps";
export { scale } from "./restore-workload";
export { deleteUnwritten } from "./unwritten";

/**
 * Replaces the cluster's data with a snapshot or with one member's data. `asked` names the source, and is undefined if
 * only an unfinished restore is due.
 */
export const restore: Operation<{ asked: string | undefined }> = {
  isPlannedOnce: true,
  readOnly: "skip",

  async due({ review }) {
    const asked = dueSource(review);
    return asked !== undefined || review.ledger.restoring ? { asked } : undefined;
  },

  async plan(planning, { asked }) {
    const { request, review } = planning;
    const { observation } = await planning.look();
    const plan = await planRestore(observation, request.spec, review.ledger, asked);
    if (!plan) return {};
    const { steps, notes, replaces } = plan;
    const does = (kind: string) => steps.some((step) => step.kind === kind);
    const cluster = observation.cluster.withSpec(request.spec);
    const { restoring } = review.ledger;
    const mustExist = review.due.restore !== undefined && !(restoring && owedBy(restoring, plan.goal));
    if (does("verify")) refuse(await siteOf(cluster).problems(cluster, plan.goal!, mustExist));
    const mends = steps.some(({ kind }) => kind !== "call-off");
    const after = {
      observation: plan.after,
      hasOtherData: replaces,
      startsAnew: does("start"),
      ...(mends && { answers: true }),
    };
    const part: Part = { steps, notes, after, mends, kind: mends ? "restore" : undefined };
    return withNewVolumes(planning, part, replaces ? [...Array(MAX_REPLICAS).keys()] : []);
  },

  async run(running, { asked }) {
    const { cluster, request, journal } = running;
    const { observation } = await running.look();
    const { ledger, state } = await cluster.retry("the progress of the restore", async () => {
      const ledger = await readLedger(cluster, observation.workload);
      return { ledger, state: await readRestoreState(observation, request.spec, ledger, asked) };
    });
    if (!state) return;
    await new DataRestore(observation, request.spec, state, ledger, journal).run();
    if (asked === undefined || asked === state.goal) return;
    // That only completed an unfinished restore whose data clients already use. Now run the requested one.
    running.forget();
    await running.reviewRequests(DESTRUCTIVE);
    const next = await restore.due(running);
    if (next) await running.do(restore, next);
  },
};
export { lostDataCause } from "./lost-quorum";
export { RECOVER, RESTORE } from "./request";
