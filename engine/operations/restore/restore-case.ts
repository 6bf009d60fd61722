import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  isSnapshot,
  keyName,
  type RuleAndFix,
  recoveryClaimNames,
} from "../../../config";
import { hasKubernetes, type KubeObservation, type Observation, ordinalOf } from "../../cluster";
import { claimNames, usedVolumes } from "../../data";
import { type Case, dataRequest, isPastReturn, type Ledger, type Request, requestProblem } from "../../requests";
import { quorumProblem, sourceProblem } from "./recovery-problems";
import { isOnlyStaged, isUnderWay, membersWithVolumes, type RestoreState } from "./restore-state";
import { siteOf } from "./target-of";

/** Evaluates a request to restore or recover. */
export function restoreCase(observation: Observation, spec: EtcdSpec, ledger: Ledger, request: Request): Case {
  const { members } = observation;
  const { restoring } = ledger;
  const isOpen = restoring !== undefined && isUnderWay(observation, restoring);
  // A cluster without data has nothing to lose if a value is used again.
  const isEmpty = restoring?.members === 0 && restoring.phase !== "written" && request.kind === "restore";
  const isInUse = restoring?.phase === "written" && (members !== undefined || restoring.served);
  return {
    isBegun: isEmpty || (isOpen && restoring.token === request.value),
    isCalledFor: !members,
    async problem() {
      if (isOpen && !isInUse) return undefined;
      return request.kind === "recover"
        ? quorumProblem(observation)
        : whyNoSnapshot(observation, spec, isOpen ? restoring.members : 0);
    },
  };
}

/** `replaced`: the number of members whose volumes an unfinished restore deletes first. */
async function whyNoSnapshot(
  observation: Observation,
  spec: EtcdSpec,
  replaced: number,
): Promise<RuleAndFix | undefined> {
  const { cluster, workload, members, silence = "no member answers" } = observation;
  const { pod, recovery } = cluster.platform.words;
  if ((workload?.replicas === 0 || spec.hosts) && (await membersWithVolumes(cluster)) === 0) return undefined;
  if (!members && !spec.backup?.restore?.discard) {
    return {
      rule: `the current data cannot be saved before it is replaced: ${silence}`,
      fix: `Fix the members first (${recovery}). If you do not need their data any more, set ${keyName("backup.restore.discard")} to true`,
    };
  }
  const foreign = await siteOf(cluster).foreignData?.(cluster, [
    ...claimNames(cluster.spec),
    ...recoveryClaimNames(spec),
  ]);
  if (foreign) return foreign;
  const stranger = members?.find((member) => !member.isLearner && ordinalOf(spec, member) === undefined);
  if (!stranger) return hasKubernetes(observation) ? volumesInTheWay(observation, spec, replaced) : undefined;
  return {
    rule: `the voter ${stranger.name || stranger.id} is not a ${pod} of this cluster, and would stay behind with the current data`,
    fix: "Remove it from the cluster first",
  };
}

/**
 * A restore must not delete the volumes of previously removed members, and those would keep it from growing past one
 * member.
 */
async function volumesInTheWay(
  { cluster, workload }: KubeObservation,
  spec: EtcdSpec,
  replaced: number,
): Promise<RuleAndFix | undefined> {
  const pods = workload?.replicas ?? 0;
  if (pods === 0 || pods >= spec.replicas) return undefined;
  return (await usedVolumes(cluster.withSpec(spec), Math.max(pods, replaced), pods))[0];
}

/** Why a cluster that is down must not get this data. These refuse the update, since nothing else could be updated anyway. */
export function restoreProblems(state: RestoreState, { backup }: EtcdSpec, ledger: Ledger): CodedProblem[] {
  const { restore, goal, survivors } = state;
  if (goal === undefined || (goal === restore.token && restore.phase === "written")) return [];
  if (!isSnapshot(goal)) {
    const isCopied = isOnlyStaged(state) || (goal === restore.token && restore.staged !== undefined);
    const found = isCopied ? undefined : sourceProblem(goal, survivors, ledger);
    return found ? [{ code: "ETCD_RESTORE_FAILED", ...requestProblem(dataRequest(goal), found) }] : [];
  }
  const { phase, token, saved, staged, members } = restore;
  // `discard` can be withdrawn while all volumes still exist. A record without `staged` does not show what was saved.
  const acceptsDataLoss = isSnapshot(token) && (isPastReturn(restore) || !staged);
  const isSafe = phase === undefined ? state.answers : saved !== undefined || acceptsDataLoss;
  if (isSafe || members === 0 || backup?.restore?.discard) return [];
  const why =
    phase === undefined || isSnapshot(token) ? "no member answers" : `the recovery from ${token} is not complete`;
  const rule = `the current data cannot be saved before it is replaced: ${why}`;
  const fix = `Leave ${keyName("backup.restore")} out, and bring the cluster back first. If you do not need the members' data any more, set it to true`;
  return [codedProblem("ETCD_RESTORE_FAILED", "backup.restore.discard", false, rule, fix)];
}
