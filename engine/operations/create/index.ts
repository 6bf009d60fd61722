import { memberName, newVolumeProblems, usesPeerServices, withoutCode } from "../../../config";
import type { KubeAction, Part, Planning } from "../../action";
import {
  assertAuthentication,
  checkRestoreSource,
  deletedWorkloadNote,
  findTraces,
  historyProblems,
  wrongContextProblem,
} from "../../checks";
import { type KubeObservation, refuse, writeBundle } from "../../cluster";
import { beginBootstrap, checkVolumes, lostClusterProblems } from "../../data";
import type { PlanStep } from "../../plan";
import type { KubePorts } from "../../ports";
import { dueSource, EVERY_REQUEST, type Ledger, rememberRequests, withEarlier } from "../../requests";
import type { Trust } from "../../x509";
import { createStopped, oldStatefulSetNotes, planMigration } from "../migrate";
import { ADD_PEER_SERVICES } from "../peers";
import { planSize, sizePlanStep } from "../resize";
import { callOffStep, firstRestore, planRestore, recordFirstRestore } from "../restore";
import { classWarnings } from "./classes";
import { leftoverVolumeNotes } from "./left-volumes";
import { startOver } from "./start-over";

export { findAttempt, isUnformed, isVacant } from "./attempt";
export { keptQuota } from "./kept-quota";
export { clearLeftPlace } from "./left-place";
export { findSeeded } from "./seeded";
export { deleteReplaced, setStoppedWorkload, startMembers } from "./start-over";
export { explainStartTimeout } from "./start-timeout";
export type { Attempt } from "./types";
export { startOver };

/**
 * Creates what the first members need before the workload exists. If the data comes from a restore or migration, it also
 * creates the workload, with zero replicas. `planNewCluster` plans this action. The input is the final content of the
 * trust bundle.
 */
export const prepareNewCluster: KubeAction<Trust | undefined> = {
  needsKubernetes: true,
  readOnly: "plan",
  plan: async () => ({}),

  async run(running, finalCas) {
    const { cluster, previous, journal } = running;
    await beginBootstrap(cluster, previous !== undefined);
    if (cluster.spec.tls && finalCas?.pem) await writeBundle(cluster, finalCas.pem);
    await rememberRequests(cluster, running.request.earlier ?? []);
    running.forget();
    const { ledger } = await running.reviewRequests(EVERY_REQUEST);
    if ((await recordFirstRestore(cluster, ledger, journal)) || cluster.spec.migrate) await createStopped(running);
  },
};

/**
 * Plans a cluster that has no workload, because it is new or somebody has deleted the workload. No steps precede Pulumi's
 * creation of the workload, unless the data comes from a restore or migration.
 */
export async function planNewCluster(planning: Planning<KubePorts>): Promise<Part> {
  const { previous } = planning;
  const { observation } = await planning.live();
  const { cluster } = observation;
  const { spec } = cluster;
  const traces = previous ? await findTraces(cluster) : undefined;
  refuse(traces ? wrongContextProblem(spec, traces) : []);
  refuse(previous ? historyProblems(observation, spec, previous) : [...newVolumeProblems(spec)].map(withoutCode));
  const review = await planning.reviewRequests(EVERY_REQUEST);
  const restoring = await firstRestore(cluster, withEarlier(review.ledger, planning.request.earlier ?? []));
  if (!restoring) refuse(await checkVolumes(cluster));
  if (!restoring && previous && !spec.migrate) refuse(await lostClusterProblems(cluster));
  await assertAuthentication(cluster, []);
  const asked = restoring?.phase === undefined ? restoring?.token : dueSource(review);
  const plan = spec.migrate
    ? await planMigration(cluster)
    : await planData(observation, { ...review.ledger, restoring }, asked);
  const notes = [...(traces ? deletedWorkloadNote(spec, traces) : []), ...plan.notes];
  const old = await oldStatefulSetNotes(cluster);
  const ended = restoring ? undefined : review.ledger.restoring;
  const steps = [...(ended ? [callOffStep(ended)] : []), ...plan.steps];
  if (usesPeerServices(spec) && steps.some(({ kind }) => kind === "start" || kind === "resume"))
    steps.push(ADD_PEER_SERVICES);
  const left = await leftoverVolumeNotes(cluster, Boolean(previous || restoring || planning.did(startOver)));
  const warnings = [...left.warnings, ...(await classWarnings(cluster)), ...(old.warnings ?? [])];
  return { steps, notes: [...notes, ...left.notes, ...old.notes], warnings };
}

async function planData(
  observation: KubeObservation,
  ledger: Ledger,
  asked: string | undefined,
): Promise<{ steps: PlanStep[]; notes: string[] }> {
  const { cluster } = observation;
  const plan = await planRestore(observation, cluster.spec, ledger, asked);
  if (!plan) return { steps: [], notes: [] };
  refuse(await checkRestoreSource(cluster));
  const { steps, notes, members } = plan;
  const restored = { size: { members, pods: members }, leader: memberName(cluster.spec, 0) };
  return { steps: [...steps, ...planSize(restored, cluster.spec).steps.map(sizePlanStep)], notes };
}

export { foreignClaimsWarning } from "./left-volumes";
