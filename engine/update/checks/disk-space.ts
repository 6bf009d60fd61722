import { type CodedProblem, describeProblem } from "../../../config";
import type { Part, Planning } from "../../action";
import { refuse } from "../../cluster";
import { effectOf, type PlanStep } from "../../plan";
import type { LivePod } from "../../ports";
import { judgeSpace, startSpaceProblem } from "../../scheduling";

/**
 * Throws `Refusal` if the plan restarts a member that lacks the free space to start again. If such a member is not
 * restarted, this only warns, because a drain or a reboot would leave it unable to start.
 */
export async function checkDiskSpace(planning: Planning): Promise<Part> {
  const { observation } = await planning.live();
  const { spec } = planning.cluster;
  const steps = planning.parts.flatMap((part) => part.steps ?? []);
  const found = await Promise.all(
    observation.pods.map(async (pod) => {
      const turn = steps.findIndex(({ kind, member }) => kind === "restart" && member === pod.name);
      const before = turn < 0 ? steps : steps.slice(0, turn);
      if (before.some((step) => shrinksFile(step, pod))) return [];
      const grownTo = before.some((step) => grows(step, pod)) ? spec.storage.size : undefined;
      const problem = await startSpaceProblem(observation.cluster, pod, grownTo);
      if (!problem) return [];
      const growsLate = turn >= 0 && !(await startSpaceProblem(observation.cluster, pod, spec.storage.size));
      return [{ problem: growsLate ? withEarlierGrowth(problem) : problem, restarts: turn >= 0 }];
    }),
  );
  const all = found.flat();
  // Never block an update that may bring back a member that is down. The others are checked again before they stop.
  const blocking = observation.pods.every(({ ready }) => ready) ? all.filter(({ restarts }) => restarts) : [];
  const { problems, warnings } = judgeSpace(
    spec,
    blocking.map(({ problem }) => problem),
  );
  refuse(problems);
  const others = all.filter((each) => !blocking.includes(each));
  return { warnings: [...warnings, ...others.map(({ problem }) => describeProblem(problem))] };
}

/** `checkDiskSpace` for the first half of an update, which leaves the warnings to the second half. */
export async function assertDiskSpace(planning: Planning): Promise<Part> {
  if (planning.parts.some(({ steps }) => steps?.some(({ kind }) => kind === "restart"))) await checkDiskSpace(planning);
  return {};
}

function concerns({ member, members }: PlanStep, { name }: LivePod): boolean {
  return (members ?? [member]).includes(name);
}

function grows(step: PlanStep, pod: LivePod): boolean {
  return step.kind === "grow-volumes" && concerns(step, pod);
}

/** Whether the step rewrites the member's database file. A preview cannot know the new size. */
function shrinksFile(step: PlanStep, pod: LivePod): boolean {
  const effect = effectOf(step);
  return (
    effect === "replace-data" || ((step.kind === "defragment" || effect === "delete-volume") && concerns(step, pod))
  );
}

function withEarlierGrowth(problem: CodedProblem): CodedProblem {
  return {
    ...problem,
    fix: `${problem.fix} in a separate update first, because members restart for a new CA before volumes grow`,
  };
}
