import { type KubeOperation, type Part, type Running, renderingOf, withNewVolumes } from "../../action";
import { otherClassProblems, volumePermissionsProblems } from "../../checks";
import { templateStorage } from "../../cluster";
import { storageOverride } from "../../data";
import type { KubePorts } from "../../ports";
import { SizeChange } from "./change";
import { sizePlanStep } from "./next-step";
import { afterResize, planSize, type SizePlan } from "./plan";
import { sizeProblems } from "./problems";

export { sizePlanStep } from "./next-step";
export { planSize, TWO_MEMBERS } from "./plan";
export { learnerProblem } from "./problems";
export { scaleBack, scaledDownProblems } from "./scale-back";

/** Adds or removes members, one at a time, until their number matches the spec. */
export const resize: KubeOperation<SizePlan> = {
  needsKubernetes: true,
  readOnly: "plan",

  async due(update) {
    const plan = planSize((await update.look()).observation, update.request.spec);
    return plan.steps.length > 0 ? plan : undefined;
  },

  async problems(planning, { steps }) {
    const { spec } = planning.request;
    const { observation, hasOtherData, isRevived } = await planning.look();
    // Until the repair is done, the progress of an earlier resize is unknown, so every value of `replicas` would be
    // refused.
    const isUnfinished = planning.previous !== undefined && planning.previous.replicas !== observation.size?.pods;
    if (isRevived && isUnfinished) return [];
    // If the data is replaced, any conflicting volumes are deleted first.
    const problems = hasOtherData ? [] : await sizeProblems(observation, spec, steps);
    const { workload, cluster } = (await planning.live()).observation;
    const own = steps.some(({ kind }) => kind === "start") && workload && storageOverride(workload, spec);
    if (problems.length > 0 || !own) return problems;
    if (own.className !== templateStorage(workload)?.className) return otherClassProblems(cluster.withSpec(spec));
    return volumePermissionsProblems(cluster, ["create"]);
  },

  async plan(planning, plan) {
    const { spec } = planning.request;
    const { observation } = await planning.look();
    const leaving = plan.steps.flatMap(({ kind, member }) => (kind === "remove" ? [member] : []));
    const part: Part = {
      steps: plan.steps.map(sizePlanStep),
      notes: plan.notes,
      after: { observation: afterResize(observation, plan, spec) },
      kind: "scale",
      health: { leaving },
    };
    const ordinals = [...Array(spec.replicas).keys()];
    return withNewVolumes(planning, part, ordinals.slice(observation.size?.members));
  },

  run: (running) => changeSize(running),
};

/**
 * New members start on the template that the others run at this point. `target`: a size at which to stop short of
 * `replicas`.
 */
export async function changeSize(running: Running<KubePorts>, target?: number): Promise<void> {
  const { request, journal } = running;
  const state = await running.look();
  const { cluster, workload } = state.observation;
  const current = renderingOf(request, state);
  const rendering = { ...current, spec: { ...current.spec, replicas: request.spec.replicas } };
  await new SizeChange(cluster, rendering, journal, storageOverride(workload!, request.spec), target).run();
}
