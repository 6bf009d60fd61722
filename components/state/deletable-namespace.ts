import { type ConfigProblem, problem } from "../../config";

/** What Kubernetes deletes with the namespace of a component. */
export const CLUSTER_LOSS = "the members and their volumes";
export const ISSUER_LOSS = "the key of the CA";

/** `resource`: the name of the Pulumi resource. `then`: a further step, if the options are read from the state. */
export function deletableNamespaceProblem(
  namespace: string | undefined,
  loss: string,
  resource: string,
  then = "",
): ConfigProblem {
  return problem(
    "namespace",
    namespace,
    `is the Namespace "${resource}" of this stack. Pulumi deletes it if it leaves the program or the stack is destroyed, and Kubernetes would delete ${loss} with it`,
    `Declare that Namespace with the option { retainOnDelete: true }${then}. See docs/pulumi.md (The namespace)`,
  );
}
