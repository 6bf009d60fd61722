import { type EtcdSpec, isSnapshot, keyName, memberName, withoutToken } from "../../../config";
import { PLAIN, stageOf } from "../../../manifests";
import { type Observation, refuse, withFirstMember } from "../../cluster";
import { claimName } from "../../data";
import type { PlanStep } from "../../plan";
import { dataRequest, declineStep, type Ledger, owedBy, requestProblem, wayBackOf } from "../../requests";
import { isOfOtherCluster } from "../../users";
import { restoreProblems } from "./restore-case";
import { type RestoreState, readRestoreState } from "./restore-state";
import { restoreSteps } from "./restore-steps";
import { withWantedTemplate } from "./restore-workload";
import { siteOf } from "./target-of";

export interface RestorePlan {
  steps: PlanStep[];
  notes: string[];
  /** The cluster afterwards. */
  after: Observation;
  /** Whether all members get new volumes. If not, the restore is cancelled. */
  replaces: boolean;
  /** Number of members afterwards. */
  members: number;
  goal: string | undefined;
}

/** Plans a due or unfinished restore. Throws `Refusal` if it would lose data that the config does not allow it to discard. */
export async function planRestore(
  observation: Observation,
  spec: EtcdSpec,
  ledger: Ledger,
  asked: string | undefined,
): Promise<RestorePlan | undefined> {
  const state = await readRestoreState(observation, spec, ledger, asked);
  if (!state) return undefined;
  refuse(restoreProblems(state, spec, ledger));
  const { cluster } = observation;
  const foreign = state.goal && (await siteOf(cluster).foreignData?.(cluster, state.claims));
  if (foreign) refuse([{ code: "ETCD_OLD_VOLUMES_FOUND", ...requestProblem(dataRequest(state.goal!), foreign) }]);
  const next = asked === state.goal ? undefined : asked;
  const states =
    next !== undefined && isSnapshot(next) ? [state, await following(observation, spec, state, next)] : [state];
  // The unfinished restore leaves a cluster with a quorum, so a recovery request is declined.
  const declined = next !== undefined && !isSnapshot(next) ? [declineStep(dataRequest(next))] : [];
  const steps = [...states.flatMap((each) => restoreSteps(each, spec)), ...declined];
  const replaces = state.goal !== undefined;
  const members = replaces ? 1 : state.restore.members;
  const first = steps.findLast(({ kind }) => kind === "start") ?? { members: [memberName(spec, state.first)] };
  const after = { ...afterSteps(observation, spec, steps, members), ...(replaces && { leader: first.members![0]! }) };
  return {
    steps,
    notes: [...states.flatMap((each) => notesFor(each, spec)), ...cloneNotes(steps, spec, ledger)],
    after,
    replaces,
    members,
    goal: states.at(-1)!.goal,
  };
}

/** The next restore, once an unfinished one has left a single member. */
async function following(
  { cluster }: Observation,
  spec: EtcdSpec,
  last: RestoreState,
  goal: string,
): Promise<RestoreState> {
  const running = { runs: true, answers: true, serves: true, claims: [claimName(spec, last.first)], survivors: [] };
  const first = await siteOf(cluster).firstFor(cluster.withSpec(spec), owedBy(last.restore, goal) ?? goal);
  return { restore: { token: goal, members: spec.hosts ? spec.replicas : 1 }, goal, first, ...running };
}

function cloneNotes(steps: PlanStep[], spec: EtcdSpec, { entries, restoring }: Ledger): string[] {
  const { from, snapshot = "" } = spec.backup?.restore ?? {};
  const kept = [...entries.map(({ saved }) => saved), restoring && wayBackOf(restoring)];
  const isOwn = !from || !isOfOtherCluster(spec, from) || kept.includes(withoutToken(snapshot));
  if (isOwn || !steps.some(({ kind }) => kind === "verify")) return [];
  return [
    `the snapshot is another cluster's, so its users and passwords are removed: only root and ${keyName("auth.users")} can sign in`,
  ];
}

function notesFor({ restore, goal, first, answers, serves }: RestoreState, spec: EtcdSpec): string[] {
  const { phase, members } = restore;
  if (goal === undefined || members === 0 || (phase === "written" && serves)) return [];
  const from = isSnapshot(goal)
    ? `the data of the cluster is replaced by that of ${withoutToken(goal)}`
    : `the cluster continues with the data of ${withoutToken(goal)} alone`;
  const note = `${from}: once the members stop, clients fail until ${memberName(spec, first)} serves it`;
  if (goal === wayBackOf(restore)) return [`${note}; this is the data from before the restore that was not completed`];
  const keeps = isSnapshot(goal) && restore.saved !== undefined && !spec.backup?.restore?.discard;
  if (phase !== undefined)
    return [keeps ? `${note}; the previous data is kept as a snapshot, up to the last write` : note];
  if (!isSnapshot(goal)) return [`${note}; writes that only lost members had are lost`];
  if (!answers) return [`${note}; the current data is lost`];
  const lost = "writes after the current data was saved are lost";
  return [
    `${note}; ${spec.backup?.restore?.discard ? lost : "the current data is kept as a snapshot, and any later writes in a second one"}`,
  ];
}

/**
 * The cluster with this many members on the workload's template. A new cluster whose restore is cancelled has no
 * workload.
 */
function afterSteps(observation: Observation, spec: EtcdSpec, steps: PlanStep[], members: number): Observation {
  const { silence: _, workload, ...rest } = observation;
  const does = (kind: string) => steps.some((step) => step.kind === kind);
  if (!workload || members === 0) return { cluster: observation.cluster, pods: [] };
  if (!does("start") && !does("resume")) return observation;
  const started = does("start") ? withWantedTemplate(observation, spec) : { workload };
  const stage = stageOf(workload.templateAnnotations) ?? PLAIN;
  return withFirstMember({ ...rest, ...started }, stage, [], members);
}
