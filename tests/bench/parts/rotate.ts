import { ALIASES, readSerials } from "../../e2e/harness/certificates/certificates";
import type { Scenario } from "../../e2e/harness/scenario";
import { type Lab, repeat } from "../lab";
import { clusterArgs, recordingProgram, tlsFrom } from "../programs";
import { rotateRow, rotateStepRows } from "../report/goals";

export async function rotate(lab: Lab): Promise<void> {
  const stack = await lab.cluster();
  const { scenario } = stack;
  const processes = async () => (await scenario.pods()).map((pod) => `${pod.uid} ${pod.containerRestarts}`);
  const first = await processes();
  const turns = await repeat(lab.settings.runs, async (index) => {
    const idle = await stack.up();
    stack.program = recordingProgram(
      clusterArgs(scenario, { ...tlsFrom(scenario.issuerName), rotate: `turn-${index}` }),
    );
    return { idle, ours: await rotating(scenario, () => stack.up()), steps: await stack.timedSteps() };
  });
  const last = await processes();
  lab.record(rotateRow(turns, first.filter((each) => !last.includes(each)).length));
  for (const row of rotateStepRows(turns.map(({ steps }) => steps))) lab.record(row);
}

/** Throws unless the update reissues every certificate. */
export async function rotating<T>(scenario: Scenario, update: () => Promise<T>): Promise<T> {
  const before = await readSerials(scenario);
  const result = await update();
  const after = await readSerials(scenario);
  if (ALIASES.some((alias) => before[alias] === after[alias])) throw new Error("a certificate was not rotated");
  return result;
}
