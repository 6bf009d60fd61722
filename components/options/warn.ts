import * as pulumi from "@pulumi/pulumi";
import type { ConfigProblem } from "../../config";
import { warningText } from "../arguments/key-prefix";

export function warnOfOption(component: pulumi.Resource, problem: ConfigProblem): void {
  const text = warningText({ ...problem, fix: `${problem.fix}. See docs/reference/resource-options.md` });
  // Defer the warning, because the component has no URN yet while its transformations run.
  queueMicrotask(() => void pulumi.log.warn(text, component));
}
