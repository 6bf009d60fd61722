import { type EtcdSpec, memberName } from "../../config";
import {
  checkRestoreSource,
  deletedWorkloadNote,
  demandAuthentication,
  findTraces,
  wrongContextProblem,
} from "../checks";
import { type Observation, refuse } from "../cluster";
import { checkVolumes, lostClusterProblems } from "../data";
import { EVERY_REQUEST, type Ledger } from "../requests";
import { oldSettingsNotes, planMigration, planSize, sizePlanStep } from "../size";
import { callOffStep, firstRestore, planRestore } from "../snapshots";
import type { Findings } from "./findings";
import { dueSource, reviewRequests } from "./requests";

/**
 * The preview of a cluster without a workload: it is new, or somebody deleted that. There are no steps before Pulumi creates
 * it, unless the cluster gets its data from elsewhere.
 */
export async function planFirst(observation: Observation, previous: EtcdSpec | undefined): Promise<Findings> {
  const { cluster } = observation;
  const { spec } = cluster;
  const traces = previous && !spec.hosts ? await findTraces(cluster) : undefined;
  refuse(traces ? wrongContextProblem(spec, traces) : []);
  const review = await reviewRequests(observation, { spec, previous }, EVERY_REQUEST);
  const restoring = await firstRestore(cluster, review.ledger);
  if (!restoring) refuse(await checkVolumes(cluster));
  if (!restoring && previous && !spec.migrate) refuse(await lostClusterProblems(cluster));
  await demandAuthentication(cluster, []);
  const asked = restoring?.phase === undefined ? restoring?.token : dueSource(review);
  const plan = spec.migrate
    ? await planMigration(cluster)
    : await planData(observation, { ...review.ledger, restoring }, asked);
  const notes = [...(traces ? deletedWorkloadNote(spec, traces) : []), ...plan.notes];
  if (spec.migrate) notes.push(...(await oldSettingsNotes(cluster)));
  const ended = restoring ? undefined : review.ledger.restoring;
  const steps = [...(ended ? [callOffStep(ended)] : []), ...plan.steps];
  return { ...plan, steps, notes, ...(review.warnings.length > 0 && { warnings: review.warnings }) };
}

async function planData(observation: Observation, ledger: Ledger, asked: string | undefined): Promise<Findings> {
  const { cluster } = observation;
  const plan = await planRestore(observation, cluster.spec, ledger, asked);
  if (!plan) return { steps: [], notes: [] };
  refuse(await checkRestoreSource(cluster));
  const { steps, notes, members } = plan;
  const restored = { size: { members, pods: members }, leader: memberName(cluster.spec, 0) };
  return { steps: [...steps, ...planSize(restored, cluster.spec).steps.map(sizePlanStep)], notes };
}
