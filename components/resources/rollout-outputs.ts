import * as pulumi from "@pulumi/pulumi";
import type { LastOperation } from "../state/outputs";
import { knownOf } from "./known";

type RolloutOutputs = { [Field in keyof LastOperation]-?: pulumi.Output<LastOperation[Field]> };

/** Collects the outputs of a rollout. */
export function lastOperation(rollout: RolloutOutputs): pulumi.Output<LastOperation> {
  return pulumi.output({
    operation: rollout.operation,
    steps: rollout.steps,
    durationMs: rollout.durationMs,
    completedAt: rollout.completedAt,
    restarts: rollout.restarts,
    // If the field is absent, a preview would treat it as unknown, and show a change.
    __timeline: knownOf(rollout.__timeline).then(({ value }) => value),
  });
}
