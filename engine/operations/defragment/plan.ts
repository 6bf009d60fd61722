import type { EtcdSpec } from "../../../config";
import type { Planned, Planning } from "../../action";
import { type Cluster, type Observation, votersOf } from "../../cluster";
import { NO_SPACE } from "../../members";
import { needsEveryVoter, type PlanStep } from "../../plan";
import { tolerate } from "../../ports";
import { allSteps, memberStates } from "../../restarts";
import { probeWarnings } from "./liveness";
import { afterStep, type MaintenanceState, nextMaintenanceStep } from "./next-step";
import { readProgress } from "./progress";

/** Revisions to keep, so that clients can resume a watch after a short interruption. */
const DEFAULT_KEEP = 1000;

/** The requested maintenance. */
export interface Task {
  /** The value of `maintenance.defragment`. If absent, nothing is compacted, and the database sizes show the progress. */
  token?: string;
  /** Names of the members to skip. */
  spared?: string[];
  /** Whether to disarm the NOSPACE alarm afterwards. */
  disarms: boolean;
  /** Whether the data may not fit the quota. The first database that is full after its defragmentation then ends the task. */
  isAttempt?: true;
}

/** The maintenance that an update performs. */
export interface MaintenancePlan {
  task: Task;
  steps: PlanStep[];
  notes: string[];
  warnings?: string[];
  /** The expected leader afterwards; absent if it is not known. */
  leader?: string | undefined;
}

/** Plans the maintenance for a task that is due; undefined if nothing is left to do for it. */
export async function planMaintenance(
  observation: Observation,
  spec: EtcdSpec,
  task: Task,
): Promise<MaintenancePlan | undefined> {
  const { cluster, leader } = observation;
  const defragmented = await doneFor(cluster, task);
  const alarms = needsAlarms(task) ? ((await cluster.alarms(observation.pods).catch(tolerate("no-answer"))) ?? []) : [];
  const current = { ...spec, replicas: cluster.spec.replicas };
  const from = maintenanceState(current, { ...observation, alarms, leader, defragmented }, task);
  const { steps, state } = allSteps(from, nextMaintenanceStep, afterStep);
  if (steps.length === 0) return undefined;
  const voters = votersOf(observation);
  const planned = steps.map((step): PlanStep => ({ during: "maintenance", ...step, voters }));
  const notes = steps.some(({ kind }) => kind === "defragment") ? [holdNote(voters)] : [];
  return { task, steps: planned, notes, leader: state.leader };
}

/** What the maintenance adds to a preview. */
export async function partOf(planning: Planning, plan: MaintenancePlan): Promise<Planned<void>> {
  const { task, steps, notes, leader } = plan;
  const { observation } = await planning.look();
  const after = { observation: { ...observation, ...(leader !== undefined && { leader }) }, hasOtherLeader: true };
  const kind = task.token === undefined ? "defragment" : undefined;
  const warnings = [...(plan.warnings ?? []), ...(await probeWarnings(observation))];
  return { steps, notes, warnings, after, kind, health: { disarms: [NO_SPACE] } };
}

/** NOSPACE also decides how much history a compaction keeps. */
export function needsAlarms({ token, disarms }: Task): boolean {
  return disarms || token !== undefined;
}

/** See `MaintenanceState.defragmented`. */
export async function doneFor(cluster: Cluster, { token, spared }: Task): Promise<string[] | undefined> {
  return token === undefined ? spared : readProgress(cluster, token);
}

/** An observation of the members. */
interface Observed extends Pick<Observation, "pods" | "members">, Pick<MaintenanceState, "leader" | "defragmented"> {
  alarms: string[];
}

export function maintenanceState(
  spec: EtcdSpec,
  { alarms, leader, defragmented, ...live }: Observed,
  { disarms }: Task,
): MaintenanceState {
  const isFull = alarms.includes(NO_SPACE);
  return {
    members: memberStates(spec, live),
    leader,
    defragmented,
    isFull: isFull && disarms,
    // While writes are blocked, up-to-date watches need no history.
    keep: spec.maintenance?.keepRevisions ?? (isFull ? 0 : DEFAULT_KEEP),
  };
}

function holdNote(voters: number): string {
  const what = "a member blocks client requests during defragmentation (measured: 5.9 s for 1.2 GB)";
  return needsEveryVoter(voters) ? `${what}: reads and writes pause` : `${what}; the other members keep serving`;
}
