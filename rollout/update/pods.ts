import type { KubeAction } from "../action";
import { checkFormerPolicy, checkPolicy, nextMemberPod, placementWarnings, tryPods } from "../checks";
import { early, type PlanStep, refuse } from "../cluster";
import type { LivePod } from "../ports";
import { findHindrances, type Stop } from "../scheduling";
import { costOf } from "./cost";

/** Asks whether Kubernetes would run the pods of the plan so far, and those of the schedule. */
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
    const stops = pods.flatMap((pod) => stopOf(pod, steps, cluster.spec.replicas));
    const hindered =
      stops.length > 0 && early(findHindrances(cluster, stops, nextMemberPod(cluster, release, workload), true));
    const warnings = [
      ...(await checkPolicy(cluster, { makesPods, restores })),
      ...(await tryPods(cluster, { members, restores, backupVolume }, release, workload)),
    ];
    if (hindered) {
      refuse((await hindered).problems);
      warnings.push(...(await hindered).warnings);
    }
    if (members === "none") return { warnings };
    // Members on new volumes go wherever the scheduler puts them.
    const staying = restores
      ? []
      : pods.filter(({ name }) => !steps.some((step) => step.effect === "delete-volume" && step.member === name));
    return { warnings: [...warnings, ...(await placementWarnings(cluster, staying))] };
  },
};

/** How the steps stop a member that is to start again; empty if they do not. */
function stopOf(pod: LivePod, steps: PlanStep[], replicas: number): Stop[] {
  const effects = steps
    .filter(({ member, members }) => (members ?? [member]).includes(pod.name))
    .map(({ effect }) => effect);
  if (steps.some(({ effect }) => effect === "replace-data"))
    return pod.ordinal < replicas ? [{ pod, keepsVolume: false, isEvicted: false }] : [];
  const keepsVolume = steps.some(({ kind, member }) => kind === "restart" && member === pod.name);
  const isReplaced = effects.includes("delete-volume") && pod.ordinal < replicas;
  return keepsVolume || isReplaced ? [{ pod, keepsVolume, isEvicted: true }] : [];
}
