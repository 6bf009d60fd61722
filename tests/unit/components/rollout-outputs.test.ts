import * as pulumi from "@pulumi/pulumi";
import { lastOperation } from "../../../components/resources/rollout-outputs";
import type { LastOperation } from "../../../components/state/outputs";
import { recorded } from "../commands/timeline/fixtures";

/** The output of a program whose rollout has this record. */
async function output(operation: LastOperation, preview: boolean): Promise<LastOperation> {
  const mocks = { newResource: () => ({ id: "", state: {} }), call: () => ({}) };
  await pulumi.runtime.setMocks(mocks, "project", "stack", preview);
  const fields = Object.entries({ __timeline: undefined, ...operation });
  const rollout = Object.fromEntries(fields.map(([field, value]) => [field, pulumi.output(value)]));
  return new Promise((resolve) => lastOperation(rollout as never).apply(resolve));
}

test.each([true, false])("the timeline is put out, as a saved plan demands (preview: %s)", async (preview) => {
  const { lastOperation } = recorded();
  expect(await output(lastOperation, preview)).toEqual(lastOperation);
});

test("a preview leaves it out if the state has none, which looks like an unknown one", async () => {
  const { __timeline: _, ...others } = recorded().lastOperation;
  expect(await output({ ...others, __timeline: pulumi.unknown }, true)).toEqual(others);
});
