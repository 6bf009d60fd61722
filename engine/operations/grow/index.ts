import type { KubeOperation } from "../../action";
import { growthProblems, growthStep, growVolumes, smallVolumes } from "./growth";

/** Expands volumes that are smaller than the spec requires. No member restarts. `due` returns their ordinals. */
export const grow: KubeOperation<number[]> = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "plan",

  async due(update) {
    const { newVolumes, grownVolumes = [] } = await update.look();
    const found = await smallVolumes((await update.live()).observation, update.request.spec, newVolumes);
    const small = found.filter((ordinal) => !grownVolumes.includes(ordinal));
    return small.length > 0 ? small : undefined;
  },

  async problems(planning, small) {
    return growthProblems((await planning.live()).observation.cluster, planning.request.spec, small);
  },

  async plan(planning, small) {
    const { grownVolumes = [], observation } = await planning.look();
    const after = { grownVolumes: [...grownVolumes, ...small] };
    // etcd crashes on a full volume, and its last log lines do not always say so.
    const mends = observation.pods.some(({ ordinal, failure }) => small.includes(ordinal) && failure?.kind === "crash");
    return { steps: [growthStep(planning.request.spec, small)], after, kind: "expand", mends };
  },

  async run(running, small) {
    const { spec } = running.request;
    await growVolumes((await running.look()).observation.cluster, spec, small);
    running.journal.note(growthStep(spec, small), "UpdateDatabase");
  },
};
