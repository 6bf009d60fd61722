import { type CheckName, describeProblem, type EtcdSpec, keyName } from "../../config";
import { refuse } from "../cluster";
import { type Prediction, type RestartProblems, skipAdvice } from "./pod";

export type Judged = Required<Omit<RestartProblems, "notes">>;

interface NamedCheck {
  /** The case in which the prediction is wrong, worded to follow "If". */
  skipIf: string;
  /** Another name that skips this check as well. */
  partOf?: CheckName;
}

/**
 * Every prediction about pods that can block an update. Checks that protect data or the quorum are not predictions, and
 * cannot be skipped.
 */
export const NAMED_CHECKS: Record<CheckName, NamedCheck> = {
  admission: { skipIf: "Kubernetes admits the same pod from a controller" },
  quota: { skipIf: "the quota is raised before the pods are created", partOf: "admission" },
  objects: { skipIf: "something else provides the object in time", partOf: "admission" },
  nodes: { skipIf: "you know that the scheduler will find a node" },
  placementPolicy: { skipIf: "your PetSet controller creates the pods anyway" },
  eviction: { skipIf: "the eviction will be allowed when the member is restarted" },
  features: { skipIf: "your Kubernetes supports the field anyway" },
  diskSpace: { skipIf: "the volume has more space than its PVC says" },
};

/** The value in `rollout.skipChecks` that covers a check. */
function skippedBy({ rollout }: EtcdSpec, check: CheckName): CheckName | undefined {
  return rollout.skipChecks?.find((name) => name === check || name === NAMED_CHECKS[check].partOf);
}

export function skips(spec: EtcdSpec, check: CheckName): boolean {
  return skippedBy(spec, check) !== undefined;
}

/**
 * Adds to each problem how to skip its check. If the check is skipped, its problems become warnings, and its own warnings
 * are dropped.
 */
export function judge(spec: EtcdSpec, check: CheckName, { problems = [], warnings = [] }: RestartProblems): Judged {
  const name = skippedBy(spec, check);
  if (name) {
    const lead = `the update goes ahead despite this problem, because ${keyName("rollout.skipChecks")} has \`${name}\``;
    return { problems: [], warnings: problems.map((problem) => `${lead}: ${describeProblem(problem)}`) };
  }
  const advised = problems.map(({ skipIf = NAMED_CHECKS[check].skipIf, ...problem }) => ({
    ...problem,
    fix: `${problem.fix}. If ${skipIf}, ${skipAdvice(check)}`,
  }));
  return { problems: advised, warnings };
}

/** Throws `Refusal` with the problems, or returns them as warnings if their check is skipped. */
export function refuseOrWarn(spec: EtcdSpec, check: CheckName, found: Prediction[]): string[] {
  const { problems, warnings } = judge(spec, check, { problems: found });
  refuse(problems);
  return warnings;
}
