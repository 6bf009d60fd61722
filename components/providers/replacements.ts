import { codedProblem } from "../../config";
import { Refusal } from "../../engine";

/** Refuses to replace the Namespace resource that the `namespace` argument comes from. */
export function namespaceRefusal(namespace: string, loss: string): Refusal {
  const rule = `comes from a Namespace that this update would replace, and Kubernetes would delete ${loss} with it`;
  const fix =
    "Revert the change, or remove this component in a separate update first. See docs/pulumi.md (Outputs of other resources)";
  return new Refusal([codedProblem(null, "namespace", namespace, rule, fix)]);
}

/** Pulumi uses the dependencies in the state, and calls `diff` before the program can declare new ones. */
export function oldDependenciesRefusal(name: string): Refusal {
  const rule =
    "has an argument from a resource that this update deletes and creates again. The state is that of an earlier release of pulumi-etcd, so Pulumi would delete this component's objects, too";
  const fix =
    "Run pulumi up once without that change, and then make it. See docs/pulumi.md (Outputs of other resources)";
  return new Refusal([codedProblem(null, "name", name, rule, fix)]);
}
