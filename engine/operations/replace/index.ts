import { type Operation, type Part, type Planning, type Running, withNewVolumes } from "../../action";
import { spreadNotes } from "../../checks";
import { type Observation, type Replacement, readReplacement } from "../../cluster";
import { effectOf } from "../../plan";
import type { KubePorts } from "../../ports";
import { MemberReplacement } from "./replacement";
import { dropped, dueReplacements, forgetCalledOff, planReplacements } from "./replacement-plan";

export { readState } from "./replacement";
export { planReplacements, replacementOf } from "./replacement-plan";
export { replacementPlanStep, replacementSteps } from "./replacement-steps";

/** Replaces the member that the config names, because its data is lost, and finishes an interrupted replacement. */
export const replace: Operation<{ asked: string | undefined }> = {
  isPlannedOnce: true,
  readOnly: "skip",

  async due(update) {
    const { replace: asked } = update.review.due;
    const { workload } = (await update.live()).observation;
    if (!workload || (await update.look()).hasOtherData) return undefined;
    return asked !== undefined || readReplacement(workload).replacing ? { asked } : undefined;
  },

  async plan(planning, { asked }) {
    const [{ observation: live }, { observation }] = [await planning.live(), await planning.look()];
    const found = await dueReplacements(live, planning.request.spec, asked);
    // An earlier step, such as a cancelled restore, may bring the members back.
    const due = found.length > 0 || live.members ? found : dropped(observation);
    const { started, ...part } = await planReplacements(observation, due);
    const replaces = part.steps.length > 0;
    return withNewVolumes(planning, { ...part, mends: replaces, kind: replaces ? "replace" : undefined }, started);
  },

  async run(running, { asked }) {
    await forgetCalledOff((await running.look()).observation, asked);
    const find = (observation: Observation) => dueReplacements(observation, running.request.spec, asked);
    await replaceEach(running, await running.whileAnswering(find));
  },
};

export async function replaceEach(running: Running, replacements: Replacement[]): Promise<void> {
  for (const replacement of replacements) {
    const { observation } = await running.look();
    await new MemberReplacement(observation.cluster, replacement, running.journal).run();
    running.forget();
  }
}

export async function mentionSpread(planning: Planning<KubePorts>): Promise<Part> {
  const { cluster, pods } = (await planning.live()).observation;
  const moves = planning.parts.some(({ steps }) => steps?.some((step) => effectOf(step) === "delete-volume"));
  return moves ? {} : { notes: await spreadNotes(cluster, pods), place: "last" };
}
export { REPLACE } from "./request";
