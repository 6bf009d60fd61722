import * as pulumi from "@pulumi/pulumi";
import { type ConfigProblem, describeProblem, wrapWarning } from "../../config";

export function warnOfOption(component: pulumi.Resource, problem: ConfigProblem): void {
  const text = wrapWarning(`${describeProblem(problem)}. See docs/reference/resource-options.md`);
  // While it is transformed, the component has no URN yet.
  queueMicrotask(() => void pulumi.log.warn(text, component));
}
