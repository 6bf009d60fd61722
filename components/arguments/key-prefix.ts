import * as pulumi from "@pulumi/pulumi";
import { type ConfigProblem, describeProblem, PULUMI_TERMS, useTerms, wrapWarning } from "../../config";

/** The runs that have read the stack config. With the Automation API, several runs share one process. */
const runs = new WeakSet<object>();
const WITHOUT_STACK = {};

export function thisRun(): object {
  return pulumi.runtime.getStackResource() ?? WITHOUT_STACK;
}

/** From now on, messages name config keys with the project's prefix. */
export function useProjectPrefix(): void {
  runs.add(thisRun());
  useTerms(() => ({ ...PULUMI_TERMS, keyPrefix: `${keyPrefix() ?? "etcd"}:` }));
}

/** The prefix that the user must type; undefined if it is `etcd`, or if the arguments are not from the stack config. */
export function keyPrefix(): string | undefined {
  return runs.has(thisRun()) && pulumi.getProject() !== "etcd" ? pulumi.getProject() : undefined;
}

export function warningText(problem: ConfigProblem): string {
  return wrapWarning(describeProblem(problem));
}
