import type { PlanStep } from "../../../../engine/plan";

/**
 * The first difference between the steps of a preview and those of the update; undefined if there is none. If the
 * leader changed in between, the order of members and the moves of leadership may differ.
 */
export function planDifference(planned: string[], recorded: string[], leaderChanged: boolean): string | undefined {
  const [expected, actual] = leaderChanged ? [withoutOrder(planned), withoutOrder(recorded)] : [planned, recorded];
  const length = Math.max(expected.length, actual.length);
  for (let index = 0; index < length; index++) {
    if (expected[index] === actual[index]) continue;
    return `step ${index + 1}: the preview planned ${quote(expected[index])}, the update recorded ${quote(actual[index])}`;
  }
  return undefined;
}

/** The member that a plan takes for the leader; undefined if no leader hands over for its restart. */
export function predictedLeader(planned: PlanStep[]): string | undefined {
  return planned.find(({ during, kind }) => during === "rolling-restart" && kind === "move-leader")?.member;
}

/** The recorded restarts, each with the number of its rolling restart within the update. */
export function countedRestarts(restarts: { member: string; pass: string }[]): { member: string; count: number }[] {
  let count = 0;
  return restarts.map(({ member, pass }, index) => {
    if (pass !== restarts[index - 1]?.pass) count += 1;
    return { member, count };
  });
}

function withoutOrder(steps: string[]): string[] {
  return steps.filter((step) => !step.includes("move leadership")).sort();
}

function quote(step: string | undefined): string {
  return step === undefined ? "nothing" : `"${step}"`;
}
