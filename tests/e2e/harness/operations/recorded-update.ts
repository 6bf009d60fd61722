import { type Recorded, recordedBetween, recordsIn } from "../evidence/record";
import { assertKnown } from "../known-options";
import type { CommandResult } from "../program/command";
import type { Scenario } from "../scenario";
import { LOAD_OPTIONS, type Load, type Observed, reportUpdate, underLoad } from "./under-load";

/**
 * Updates while clients write, and adds the update to the report under the name `operation`. Returns what the update printed and
 * recorded, and what the clients saw. `update`: more than `pulumi up`.
 */
export async function updateUnderLoad(
  scenario: Scenario,
  operation: string,
  load: Load,
  update: () => Promise<CommandResult> = () => scenario.stack.up({ skipPreview: true }),
): Promise<CommandResult & Observed & { recorded: Recorded }> {
  assertKnown("the load", load, LOAD_OPTIONS);
  const { stack } = scenario;
  const before = recordsIn(await stack.exportState());
  const seen = await underLoad(scenario, operation.replaceAll(/\W/g, "-"), load, async () => {
    const result = await update();
    return { ...result, recorded: recordedBetween(before, recordsIn(await stack.exportState())) };
  });
  reportUpdate(scenario, operation, seen);
  return seen;
}
