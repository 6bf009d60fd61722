import { type EtcdSpec, isSnapshot, MAX_REPLICAS, recoveryClaimNames, withoutToken } from "../../../config";
import { type Cluster, namedOrdinal, type Observation } from "../../cluster";
import { claimName, claimNames } from "../../data";
import { type Ledger, owedBy, type Restore, wayBackOf } from "../../requests";
import { firstOf, readSurvivors } from "./survivors";
import type { Survivor } from "./target";
import { siteOf } from "./target-of";

/** The observed state of a restore. */
export interface RestoreState {
  restore: Restore;
  /** The snapshot or member to take the data from. Undefined if the restore is cancelled. */
  goal: string | undefined;
  /** The ordinal of the member that gets that data. */
  first: number;
  /** Whether the workload has pods, or more than zero replicas. */
  runs: boolean;
  /** Whether the members answer, so that their data can be saved. */
  answers: boolean;
  /** Whether the first member is ready. */
  serves: boolean;
  /** The existing PVCs of members and test restores. */
  claims: string[];
  /** Only for a recovery. */
  survivors: Survivor[];
}

/** The restore that is due or unfinished; undefined if there is none. `asked`: the value of a request that is due. */
export async function readRestoreState(
  observation: Observation,
  spec: EtcdSpec,
  ledger: Ledger,
  asked: string | undefined,
): Promise<RestoreState | undefined> {
  const { cluster, workload, members } = observation;
  const recorded = ledger.restoring ?? (asked === undefined ? undefined : { token: asked, members: 0 });
  if (!recorded) return undefined;
  const pods = await cluster.allPods();
  const serves = pods.some(({ ordinal, ready }) => ordinal === firstOf(spec, recorded) && ready);
  const found = isUnderWay(observation, recorded) ? recorded : await fromTheStart(observation, recorded);
  const claims = await memberClaims(cluster, Math.max(found.members, firstOf(spec, found) + 1));
  const restore = withVolumes(spec, found, claims);
  const goal = goalOf(restore, asked, spec, serves);
  const survivors =
    goal === undefined || isSnapshot(goal) ? [] : await readSurvivors(siteOf(cluster), cluster, restore);
  const runs = (workload?.replicas ?? 0) > 0 || pods.length > 0;
  const state = { restore, goal, runs, answers: members !== undefined, serves, claims, survivors };
  return { ...state, first: await firstFor(cluster.withSpec(spec), state) };
}

async function firstFor(cluster: Cluster, state: Omit<RestoreState, "first">): Promise<number> {
  const { restore, goal } = state;
  if (goal === undefined || (restore.phase === "written" && goal === restore.token))
    return firstOf(cluster.spec, restore);
  const token = isProven(state, cluster.spec) || isOnlyStaged(state) ? restore.staged?.host : undefined;
  const source = owedBy(restore, goal) ?? goal;
  return token === undefined ? siteOf(cluster).firstFor(cluster, source) : namedOrdinal(cluster.spec, { token });
}

/** Whether the goal's data has passed a test restore with the spec's etcd. */
export function isProven({ restore, goal }: Pick<RestoreState, "restore" | "goal">, spec: EtcdSpec): boolean {
  return goal === restore.token && restore.staged?.image === programOf(spec);
}

/** Hosts have no image. */
export function programOf({ image, version }: EtcdSpec): string {
  return image || version;
}

/** Members that run although they should have stopped may have unsaved writes, so the restore then starts over. */
export function isUnderWay(observation: Observation, { phase }: Restore): boolean {
  const { cluster, members } = observation;
  if (phase === undefined) return false;
  return phase === "written" || siteOf(cluster).isStopped(observation) || (phase === "emptied" && !members);
}

/** If somebody has scaled the workload to 0, only the volumes show that there is data. */
async function fromTheStart(observation: Observation, { token, members }: Restore): Promise<Restore> {
  const { cluster } = observation;
  const known = Math.max(members, await siteOf(cluster).membersOf(observation));
  return { token, members: known || (await membersWithVolumes(cluster)) };
}

/** Number of members up to the last one that has a volume. */
export async function membersWithVolumes(cluster: Cluster): Promise<number> {
  const claims = await memberClaims(cluster, MAX_REPLICAS);
  return claimNames({ ...cluster.spec, replicas: MAX_REPLICAS }).findLastIndex((name) => claims.includes(name)) + 1;
}

/** The ledger's record, corrected for volumes that no longer exist. */
function withVolumes(spec: EtcdSpec, restore: Restore, claims: string[]): Restore {
  const { phase, staged } = restore;
  // Without a staged copy, the first volume may be gone before the record says so.
  const hadFirst = phase === "written" || (phase === "stopped" && !staged);
  return {
    ...restore,
    phase: hadFirst && !claims.includes(claimName(spec, firstOf(spec, restore))) ? "emptied" : phase,
    staged: staged && claims.includes(staged.claim) ? staged : undefined,
  };
}

/**
 * If the request is removed from the config, the cluster returns to its previous data: from the volumes while all of them
 * exist, and from the saved snapshot after that. Once clients use the restored data, the restore is completed instead.
 */
function goalOf(
  restore: Restore,
  asked: string | undefined,
  { backup }: EtcdSpec,
  serves: boolean,
): string | undefined {
  const { token, phase, served } = restore;
  if (phase === undefined || phase === "stopped") return asked;
  const acceptsDataLoss = asked !== undefined && backup?.restore?.discard;
  if (phase === "written" && (serves || (served && !acceptsDataLoss))) return token;
  return asked ?? (backup && wayBackOf(restore)) ?? token;
}

/** Whether the test restore's volume holds the only copy of the data that a recovery asks for. */
export function isOnlyStaged({ restore, goal = "", survivors }: Omit<RestoreState, "first">): boolean {
  const member = withoutToken(goal);
  if (isSnapshot(goal) || survivors.some(({ name }) => name === member)) return false;
  return restore.staged !== undefined && withoutToken(restore.token) === member;
}

/** The names of the existing PVCs of test restores and of the first `members` members. */
export function memberClaims(cluster: Cluster, members: number): Promise<string[]> {
  const names = [...claimNames({ ...cluster.spec, replicas: members }), ...recoveryClaimNames(cluster.spec)];
  return siteOf(cluster).claims(cluster, names);
}
