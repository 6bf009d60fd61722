import type { KubeAction } from "../action";
import { checkFormerPolicy, checkPolicy, placementWarnings, tryPods } from "../checks";
import { costOf } from "./cost";

/** Asks whether Kubernetes admits the pods of the plan so far, and those of the schedule. */
export const checkPods: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  run: async () => {},

  async plan(planning) {
    const { cluster, previous } = planning;
    const { workload, pods, release } = (await planning.live()).observation;
    const steps = planning.shown.flatMap((part) => part.steps ?? []);
    const grows = cluster.spec.replicas > (workload?.replicas ?? 0);
    const members = grows ? "more" : costOf(steps).restarts > 0 ? "again" : "none";
    const restores = steps.some(({ effect }) => effect === "replace-data");
    const backupVolume = cluster.spec.backup?.volume !== undefined && previous?.backup?.volume === undefined;
    if (planning.review.due.replace !== undefined) await checkFormerPolicy(cluster);
    const makesPods = members !== "none" || restores || steps.some(({ kind }) => kind === "start");
    const warnings = [
      ...(await checkPolicy(cluster, { makesPods, restores })),
      ...(await tryPods(cluster, { members, restores, backupVolume }, release)),
    ];
    if (members === "none") return { warnings };
    // Members on new volumes go wherever the scheduler puts them.
    const staying = restores
      ? []
      : pods.filter(({ name }) => !steps.some((step) => step.effect === "delete-volume" && step.member === name));
    return { warnings: [...warnings, ...(await placementWarnings(cluster, staying))] };
  },
};
