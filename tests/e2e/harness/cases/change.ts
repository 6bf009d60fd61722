import type { Scheme } from "../../writer/config";
import { type Aftermath, inspect, lookAfterwards } from "../evidence/aftermath";
import { assertKnown } from "../known-options";
import type { Inspection } from "../load/etcd-writer";
import { CHANGE_OPTIONS, type Change, carryOut, type Evidence } from "../operations/change";
import { resourceRows } from "../program/terminal-lines";
import { MEASURING } from "../reports/verdicts";
import type { Scenario } from "../scenario";
import { expectCertificates } from "./certificates";
import { expectClients } from "./clients";
import { expectSettled, GOAL_OPTIONS, type Goal } from "./settled";
import { notTried, type Step } from "./suite";
import { expectWalk } from "./walk";

/** With more changed resources, the plan would not begin on the first screen. */
const MAX_ROWS = 25;

/** Ends an operation that hangs. It includes the wait for the clients of another file. */
const OPERATION_TIMEOUT_MS = 20 * 60_000;

/** Carries out a change while clients write, and tests everything that must hold during and after it. */
export function describeChange(title: string, step: Step, scenario: () => Scenario, change: Change): void {
  assertKnown(`the change "${title}"`, change, CHANGE_OPTIONS);
  describe(title, () => {
    let seen: Evidence | undefined;
    step(
      MEASURING.change,
      async () => {
        seen = await carryOut(scenario(), change);
      },
      OPERATION_TIMEOUT_MS,
    );
    const evidence = () => carriedOut(seen);
    test("its preview has short lines, and few resources before the plan", () => {
      const { messages, preview } = evidence();
      expect(messages).toContainEqual(expect.stringMatching(/^ +Plan: /));
      expect(messages.filter((line) => line.length > 100)).toEqual([]);
      expect(resourceRows(preview).length).toBeLessThanOrEqual(MAX_ROWS);
    });
    expectClients(scenario, change, evidence);
    expectWalk(scenario, change, evidence);
    expectCertificates(scenario, change, evidence);
    expectSettled(scenario, change, evidence);
  });
}

/** Creates the etcd cluster of a scenario, and tests what must hold afterwards. */
export function describeCreation(
  title: string,
  step: Step,
  scenario: () => Scenario,
  scheme: Scheme,
  goal: Omit<Goal, "to"> = {},
): void {
  describeOperation(title, step, scenario, { to: scheme, ...goal }, ({ stack }) => stack.up(), 1);
}

/** Runs `operate`, and tests what must hold after every update. */
export function describeOperation(
  title: string,
  step: Step,
  scenario: () => Scenario,
  goal: Goal,
  operate: (scenario: Scenario) => Promise<unknown>,
  idleUpdates = 0,
): void {
  assertKnown(`the goal of "${title}"`, goal, GOAL_OPTIONS);
  describe(title, () => {
    let seen: { aftermath: Aftermath; inspection: Inspection } | undefined;
    step(
      MEASURING.change,
      async () => {
        await operate(scenario());
        const aftermath = await lookAfterwards(scenario(), idleUpdates);
        seen = { aftermath, inspection: await inspect(scenario(), scenario().folder, "") };
      },
      OPERATION_TIMEOUT_MS,
    );
    expectSettled(scenario, goal, () => carriedOut(seen));
  });
}

function carriedOut<T>(seen: T | undefined): T {
  if (seen === undefined) throw notTried("the operation was not carried out");
  return seen;
}
