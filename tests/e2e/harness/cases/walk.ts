import { recordedText } from "../../../../engine/plan";
import { countedRestarts, planDifference, predictedLeader } from "../evidence/plan";
import { containerRestarts, deletedUnderPods, outages, passes, restarts } from "../evidence/timeline";
import { electionsBetween, leaderAt } from "../load/leadership";
import type { Change, Evidence } from "../operations/change";
import { fits } from "../program/step-pattern";
import type { Scenario } from "../scenario";

/** Tests how the members were restarted, and that the preview announced it. */
export function expectWalk(scenario: () => Scenario, change: Change, evidence: () => Evidence): void {
  const single = () => scenario().members.length === 1;
  // A single member has no peers that it must keep talking to, and needs no bridge.
  const passCount = () => change.passes ?? (single() ? 1 : 2);

  test("never has two members down at the same time", () => {
    expect(evidence().gap).toBeUndefined();
    const names = scenario().members.map((member) => member.name);
    expect(outages(evidence().pods, names)).toEqual([]);
  });

  test("restarts every member once per rolling restart, as the update records", () => {
    expectPasses(scenario(), evidence(), passCount());
  });

  test("restarts no container inside its pod", () => {
    expect(containerRestarts(evidence().pods)).toEqual([]);
  });

  test("restarts the leader last, and moves leadership to another member at most once per rolling restart", () => {
    expectLeaderLast(evidence(), single());
  });

  test("records the steps that its preview printed", () => {
    const { recorded, leaderships, startedAt } = evidence();
    const planned = evidence().planned.map(recordedText);
    const predicted = predictedLeader(evidence().planned);
    const leader = leaderAt(leaderships, startedAt) ?? leaderships[0]?.leader;
    const leaderChanged = predicted !== undefined && predicted !== leader;
    expect(planned).not.toEqual([]);
    const foreseeable = recorded.steps.filter((step) => !change.unforeseen?.test(step) || planned.includes(step));
    expect(planDifference(planned, foreseeable, leaderChanged)).toBeUndefined();
  });

  test("numbers its rolling restarts over the whole update while it runs", () => {
    const { recorded, progress } = evidence();
    const shown = progress.filter(({ kind, isDone }) => kind === "restart" && isDone);
    expect(shown.map(({ member, count }) => ({ member, count }))).toEqual(countedRestarts(recorded.restarts));
  });

  const { plans = [] } = change;
  if (plans.length > 0) {
    test("plans the steps that this change needs", () => {
      expect(plans.filter((pattern) => !evidence().planned.some((step) => fits(step, pattern)))).toEqual([]);
    });
  }

  const { says = [] } = change;
  if (says.length > 0) {
    test("announces in preview what it does", () => {
      for (const part of says) {
        expect(evidence().preview).toEqual(
          typeof part === "string" ? expect.stringContaining(part) : expect.stringMatching(part),
        );
      }
    });
  }

  const { differs = [] } = change;
  if (differs.length > 0) {
    test("shows the changed fields in preview", () => {
      for (const part of differs) expect(evidence().differences).toContain(part);
    });
  }

  test("deletes no Secret that a pod mounts", () => {
    expect(deletedUnderPods(evidence().deletedSecrets, evidence().pods)).toEqual([]);
    if (change.to === "http") expect(evidence().deletedSecrets.length).toBeGreaterThanOrEqual(3);
  });
}

function expectPasses(scenario: Scenario, { pods, recorded }: Evidence, passCount: number): void {
  const observed = restarts(pods);
  expect(observed.map((restart) => restart.member)).toEqual(recorded.restarts.map((restart) => restart.member));
  expect(observed.filter((restart) => restart.readyAt === undefined)).toEqual([]);
  const names = scenario.members.map((member) => member.name).sort();
  const walked = passes(observed);
  expect(walked).toHaveLength(passCount);
  for (const pass of walked) expect(pass.restarts.map((restart) => restart.member).sort()).toEqual(names);
}

function expectLeaderLast({ pods, leaderships, startedAt }: Evidence, isSingle: boolean): void {
  const walked = passes(restarts(pods));
  expect(leaderships).not.toEqual([]);
  walked.forEach((pass, index) => {
    const from = walked[index - 1]?.restarts.at(-1)?.readyAt ?? startedAt;
    const to = pass.restarts.at(-1)?.readyAt ?? from;
    const leader = leaderAt(leaderships, from) ?? leaderships[0]?.leader;
    expect({ pass: index + 1, last: pass.restarts.at(-1)?.member }).toEqual({ pass: index + 1, last: leader });
    // A single member elects itself at each start.
    if (!isSingle) expect(electionsBetween(leaderships, from, to).length).toBeLessThanOrEqual(1);
  });
}
