import { isDeepStrictEqual } from "node:util";
import { describeProblem } from "../../../config";
import type { Part, Planning } from "../../action";
import {
  admittedMemberPod,
  checkPodObjects,
  checkPolicy,
  checkPreviousPolicy,
  deniedConnections,
  placementWarnings,
  tryPods,
} from "../../checks";
import { early, type KubeCluster, type Observation, refuse } from "../../cluster";
import { costOf, effectOf, type PlanStep } from "../../plan";
import type { KubePorts, LivePod } from "../../ports";
import { findRestartProblems, type Stop } from "../../scheduling";
import { checkDeletedClaims } from "./deleted-claims";

/** Checks whether Kubernetes would run the pods that the plan so far creates, and the pods for scheduled snapshots. */
export async function checkPods(planning: Planning<KubePorts>): Promise<Part> {
  const { cluster, previous } = planning;
  const { observation } = await planning.live();
  const { workload, pods, release } = observation;
  const steps = planning.shown.flatMap((part) => part.steps ?? []);
  const grows = cluster.spec.replicas > (workload?.replicas ?? 0);
  const members = grows ? "more" : costOf(steps).restarts > 0 ? "again" : "none";
  const restores = steps.some((step) => effectOf(step) === "replace-data");
  const backupVolume = cluster.spec.backup?.volume !== undefined && previous?.backup?.volume === undefined;
  const hasNewTraffic = (["backup", "networkPolicy"] as const).some(
    (key) => !isDeepStrictEqual(cluster.spec[key], previous?.[key]),
  );
  const denied = members !== "none" || restores || hasNewTraffic ? early(deniedConnections(cluster)) : [];
  const deleted = early(checkDeletedClaims(planning));
  const ofPreviousPolicy = planning.review.due.replace === undefined ? [] : await checkPreviousPolicy(cluster);
  const makesPods =
    members !== "none" || restores || steps.some(({ kind }) => kind === "start" || kind === "scale-back");
  const objects = await checkPodObjects(cluster, {
    makesPods: makesPods || steps.some(({ kind }) => kind === "template"),
    restores,
    createsNoObjects: planning.request.createsNoObjects,
  });
  const hindered = early(restartFindings(observation, cluster, steps));
  const found = [
    ...ofPreviousPolicy,
    ...objects.warnings,
    ...(await checkPolicy(cluster, { makesPods, restores })),
    ...(await tryPods(cluster, { members, restores, backupVolume }, release, workload)),
    ...(await hindered).warnings,
    ...(await denied),
    ...(await deleted),
  ];
  // Both dry runs may be rejected for the same reason.
  const warnings = [...new Set(found)];
  const notes = [...objects.notes, ...((await hindered).notes ?? [])];
  if (members === "none") return { notes, warnings };
  // Members on new volumes go wherever the scheduler puts them.
  const staying = restores
    ? []
    : pods.filter(({ name }) => !steps.some((step) => effectOf(step) === "delete-volume" && step.member === name));
  return { notes, warnings: [...warnings, ...(await placementWarnings(cluster, staying))] };
}

/** Throws `Refusal` if the steps stop a member that could not start again. `cluster` has the update's new spec. */
async function restartFindings(
  { workload, pods, release }: Observation,
  cluster: KubeCluster,
  steps: PlanStep[],
): Promise<{ warnings: string[]; notes?: string[] }> {
  const stops = pods.flatMap((pod) => stopOf(pod, steps, cluster.spec.replicas));
  if (!workload || stops.length === 0) return { warnings: [] };
  const next = await admittedMemberPod(cluster, workload, release);
  const { problems, warnings, notes = [] } = await findRestartProblems(cluster, stops, next, true);
  // A member that is down restarts first, and nothing may block the update from bringing it back.
  const down = steps.find(
    ({ kind, member }) =>
      kind === "restart" && !pods.some(({ name, ready, running }) => name === member && (ready || running)),
  );
  if (!down) refuse(problems);
  const later = problems.map(
    (problem) => `after ${down!.member} is back, the update will wait and fail: ${describeProblem(problem)}`,
  );
  return { warnings: [...later, ...warnings], notes };
}

/** How the steps stop this member. Empty if they do not stop it, or if it is not meant to start again. */
function stopOf(pod: LivePod, steps: PlanStep[], replicas: number): Stop[] {
  const effects = steps.filter(({ member, members }) => (members ?? [member]).includes(pod.name)).map(effectOf);
  if (steps.some((step) => effectOf(step) === "replace-data"))
    return pod.ordinal < replicas ? [{ pod, keepsVolume: false, isEvicted: false }] : [];
  const keepsVolume = steps.some(({ kind, member }) => kind === "restart" && member === pod.name);
  const isReplaced = effects.includes("delete-volume") && pod.ordinal < replicas;
  return keepsVolume || isReplaced ? [{ pod, keepsVolume, isEvicted: true }] : [];
}
