import { failureText } from "../../../engine/driver";
import { EngineKilled } from "./faults";
import type { Invariants } from "./invariants";

/** What the user sees of an error. The simulated Pulumi keeps that beside the bare message. */
export function printed(error: unknown): string {
  return (error as { printed?: string }).printed ?? failureText(error);
}

/** Whatever the world does to an update, the runbook has a section for it. */
export function checkCode(error: unknown, invariants: Invariants): void {
  if (!(error instanceof EngineKilled) && printed(error).includes("ETCD_UNEXPECTED"))
    invariants.fail(`a failure has no code of its own: ${printed(error)}`);
}
