import * as pulumi from "@pulumi/pulumi";
import { describeProblem } from "../../config";
import { readingArgsOf, runError } from "../arguments/run-error";
import { ifPresent } from "../resources/known";
import { NAMESPACE, namespacesOf } from "../resources/namespace-origin";
import { stateIfReadable } from "../resources/own-state";
import { deletableNamespaceProblem } from "../state/deletable-namespace";
import { declaredNamespaces, isKept } from "./declared-namespaces";

interface Home {
  /** The component's name. */
  component: string;
  /** The `namespace` argument as the program has passed it, with its dependencies. */
  argument: unknown;
  namespace: pulumi.Input<string>;
  /** What Kubernetes would delete with the namespace. */
  loss: string;
}

/**
 * Fails the program if it declares the component's Namespace in a way that lets Pulumi delete it. Returns the URNs of
 * that Namespace whose options only the state has, because it has left the program or was declared out of sight.
 */
export async function unprovenNamespaces({ component, argument, namespace, loss }: Home): Promise<string[]> {
  const [name, origins, state = {}] = await Promise.all([
    ifPresent(pulumi.output(namespace)),
    namespacesOf(argument),
    stateIfReadable(),
  ]);
  // Wait for no other Namespace: it may depend on this component.
  const seen = declaredNamespaces().filter(
    ({ resource, objectName }) => origins.some((each) => each === resource) || (name && objectName === name),
  );
  readingArgsOf(component, () => {
    const deletable = seen.find((each) => !isKept(each));
    if (deletable) throw runError(describeProblem(deletableNamespaceProblem(name, loss, deletable.name)));
  });
  const unseen = origins.filter((origin) => !seen.some(({ resource }) => resource === origin));
  const ofOrigins = await Promise.all(unseen.map(async ({ urn }) => (await ifPresent(urn))!));
  const recorded = Object.keys(state).filter((urn) => {
    const { type, outputs } = state[urn]!;
    const isHome = type === NAMESPACE && name && (outputs.metadata as { name?: string } | undefined)?.name === name;
    const isDeclared = ofOrigins.includes(urn) || seen.some((each) => urn.endsWith(`${NAMESPACE}::${each.name}`));
    return isHome && !isDeclared && !/\betcd:index:/.test(urn);
  });
  // An origin is registered before the component, but only an update writes its options to the state.
  return pulumi.runtime.isDryRun() ? recorded : [...recorded, ...ofOrigins];
}
