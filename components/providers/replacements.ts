import { codedProblem } from "../../config";
import { Refusal } from "../../engine/driver";

/** Refuses to replace the Namespace resource that the `namespace` argument comes from. */
export function namespaceRefusal(namespace: string, loss: string): Refusal {
  const rule = `comes from a Namespace that this update would replace, and Kubernetes would delete ${loss} with it`;
  const fix =
    "Revert the change, or remove this component in a separate update first. See docs/pulumi.md (Outputs of other resources)";
  return new Refusal([codedProblem(null, "namespace", namespace, rule, fix)]);
}
