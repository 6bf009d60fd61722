import { codedProblem, withoutCode } from "../../config";
import { Refusal } from "../../engine/driver";
import { deletableNamespaceProblem } from "../state/deletable-namespace";
import { exportState } from "../state/exported";

interface Home {
  stack: string;
  namespace: string;
  /** See `unprovenNamespaces`. */
  urns: string[] | undefined;
  loss: string;
}

/** Throws `Refusal` if the state lets Pulumi delete one of these Namespaces. Only an export has their options. */
export async function assertNamespaceStays({ stack, namespace, urns = [], loss }: Home): Promise<void> {
  const state = urns.length > 0 ? await exportState(stack) : undefined;
  const deletable = state?.entries.find(
    ({ urn, external, retainOnDelete, protect }) => urns.includes(urn) && !(external || retainOnDelete || protect),
  );
  if (!deletable) return;
  const { urn } = deletable;
  const quoted = `'${urn.replaceAll("'", "'\\''")}'`;
  const then = `. If this error remains, also run \`pulumi state protect --yes ${quoted}\``;
  const name = urn.split("::").slice(3).join("::");
  throw new Refusal([withoutCode(deletableNamespaceProblem(namespace, loss, name, then))]);
}

/** Refuses to replace the Namespace resource that the `namespace` argument comes from. */
export function namespaceRefusal(namespace: string, loss: string): Refusal {
  const rule = `comes from a Namespace that this update would replace, and Kubernetes would delete ${loss} with it`;
  const fix =
    "Revert the change, or remove this component in a separate update first. See docs/pulumi.md (Outputs of other resources)";
  return new Refusal([codedProblem(null, "namespace", namespace, rule, fix)]);
}
