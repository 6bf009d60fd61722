import { type ConfigProblem, dataSource, type EtcdSpec, isSnapshot, memberName, withoutToken } from "../../config";
import { PLAIN, stageOf } from "../../manifests";
import {
  type Cluster,
  MOST_MEMBERS,
  type Observation,
  type PlanStep,
  type Restore,
  readRestore,
  refuse,
  withFirstMember,
} from "../cluster";
import { claimName } from "../data";
import { recoveryProblems } from "./recovery-problems";
import { memberClaims, readRestoreState } from "./restore-state";
import { type RestoreState, restoreSteps } from "./restore-steps";

/**
 * The restore that is due: an interrupted one, or the one that the config asks for. `previous`: the spec of the last
 * update. If that is not known, the config may ask for an old one, and only a cluster that serves nobody is restored.
 */
export function dueRestore(
  { workload, cluster, members }: Observation,
  spec: EtcdSpec,
  previous: EtcdSpec | undefined,
): Restore | undefined {
  if (!workload || spec.hosts) return undefined;
  const asked = dataSource(spec);
  const { restoring, restored } = readRestore(workload);
  if (restoring) return continued(restoring, asked);
  if (asked === undefined || asked === restored) return undefined;
  const isIdle = workload.replicas === 0 || (!isSnapshot(asked) && !members);
  const isNew = previous ? dataSource(previous) !== asked : isIdle;
  return isNew ? { token: asked, members: cluster.spec.replicas } : undefined;
}

/** Once the first member has the data, the restore is completed. Before that, the data may come from elsewhere. */
function continued(restoring: Restore, asked: string | undefined): Restore {
  if (restoring.phase === "written" || asked === undefined) return restoring;
  // Who continues with the data of one member has not given that up.
  const isKept = !isSnapshot(restoring.token) && isSnapshot(asked);
  return { ...restoring, token: asked, phase: isKept ? undefined : restoring.phase };
}

export interface RestorePlan {
  steps: PlanStep[];
  notes: string[];
  /** The cluster afterwards. */
  after: Observation;
}

/** Plans a restore. Throws `Refusal` if data would be lost that the config does not give up. */
export async function planRestore(observation: Observation, restore: Restore, spec: EtcdSpec): Promise<RestorePlan> {
  const { cluster, workload, members } = observation;
  const { state, claims } = await readRestoreState(cluster, restore, workload!);
  refuse(await restoreProblems(observation, restore, state, spec));
  const all = Array.from({ length: restore.members }, (_, ordinal) => memberName(spec, ordinal));
  const withVolume = all.filter((_, ordinal) => claims.includes(claimName(spec, ordinal)));
  const steps = restoreSteps({ ...state, saved: isSaved(observation, restore) }, all, withVolume);
  return { steps, notes: notesFor(restore, state, members !== undefined), after: afterRestore(observation) };
}

/** Whether there is nothing to save: no member answers, or the data of a member is kept. */
export function isSaved({ members }: Observation, { token }: Restore): boolean {
  return !members || !isSnapshot(token);
}

/** Why the data cannot be replaced. */
export async function restoreProblems(
  observation: Observation,
  restore: Restore,
  state: Omit<RestoreState, "saved">,
  { backup }: EtcdSpec,
): Promise<ConfigProblem[]> {
  if (!isSnapshot(restore.token)) return recoveryProblems(observation, restore);
  const { members, silence } = observation;
  // A new cluster has neither, also if its first update was interrupted.
  const hasData = state.runs || state.former || state.others;
  if (state.phase !== undefined || !hasData || members || backup?.restore?.discard) return [];
  return [
    {
      path: "etcd:backup.restore.discard",
      value: false,
      rule: `the present data cannot be saved before it is replaced: ${silence ?? "no member answers"}`,
      fix: "Fix the members first (docs/recovery.md). If you do not need their data any more, set it to true",
    },
  ];
}

function notesFor({ token }: Restore, state: Omit<RestoreState, "saved">, answers: boolean): string[] {
  const { first, phase, runs, former, others } = state;
  const from = isSnapshot(token)
    ? `the data of the cluster is replaced by that of ${withoutToken(token)}`
    : `the cluster continues with the data of ${withoutToken(token)} alone`;
  const note = `${from}: from the moment when the members stop, clients fail until ${first} serves it`;
  if (phase !== undefined) return [note];
  if (!isSnapshot(token)) return [`${note}; writes that only other members have are lost`];
  if (!runs && !former && !others) return [];
  return [`${note}; ${answers ? "writes after the present data was saved are lost" : "the present data is lost"}`];
}

/** Only the first member runs. The others are added next. */
function afterRestore({ silence: _, ...observation }: Observation): Observation {
  const stage = stageOf(observation.workload!.templateAnnotations) ?? PLAIN;
  return { ...withFirstMember(observation, stage), leader: memberName(observation.cluster.spec, 0) };
}

/** A new cluster must not begin with a snapshot while the volumes of an earlier one are there: they would be deleted. */
export async function restoreVolumeProblems(cluster: Cluster): Promise<ConfigProblem[]> {
  const { backup, namespace } = cluster.spec;
  const claims = await memberClaims(cluster, MOST_MEMBERS);
  if (claims.length === 0) return [];
  return [
    {
      path: "etcd:backup.restore.snapshot",
      value: backup?.restore?.snapshot,
      rule: `the volumes of an earlier cluster are still there (PersistentVolumeClaim ${claims.join(", ")})`,
      fix: `Leave backup.restore out to start with their data. If you do not need it any more, delete it: kubectl -n ${namespace} delete pvc ${claims.join(" ")}`,
    },
  ];
}
