import type { KubeAction } from "../action";
import { tryPods } from "../checks";
import { costOf } from "./cost";

/** Asks whether Kubernetes admits the pods of the plan so far, and those of the schedule. */
export const checkPods: KubeAction = {
  needsKubernetes: true,
  keepsState: true,
  run: async () => {},

  async plan(planning) {
    const { workload } = (await planning.live()).observation;
    const steps = planning.shown.flatMap((part) => part.steps ?? []);
    const grows = planning.cluster.spec.replicas > (workload?.replicas ?? 0);
    const members = grows ? "more" : costOf(steps).restarts > 0 ? "again" : "none";
    const restores = steps.some(({ effect }) => effect === "replace-data");
    return { warnings: await tryPods(planning.cluster, { members, restores }) };
  },
};
