import type * as pulumi from "@pulumi/pulumi";
import { stateIfReadable } from "./own-state";
import { urnBelow, urnsOf } from "./urns";

/**
 * The stored outputs of a component's children of one type, even if this update renames the component. `suffix`: what
 * their names append to the component's name.
 */
export async function recordedChildren<Outputs>(
  component: pulumi.Resource,
  type: string,
  suffix = /^$/,
): Promise<Outputs[]> {
  return (await recordedChildrenBySuffix<Outputs>(component, type, suffix)).map(([, outputs]) => outputs);
}

/** Like `recordedChildren`, each with its suffix. */
export async function recordedChildrenBySuffix<Outputs>(
  component: pulumi.Resource,
  type: string,
  suffix: RegExp,
): Promise<[string, Outputs][]> {
  const [state = {}, urns] = await Promise.all([stateIfReadable(), urnsOf(component)]);
  const stems = urns.map((urn) => urnBelow(urn, `$${type}`));
  return Object.entries(state).flatMap(([urn, { outputs }]): [string, Outputs][] => {
    const stem = stems.find((each) => urn.startsWith(each) && suffix.test(urn.slice(each.length)));
    return stem === undefined ? [] : [[urn.slice(stem.length), outputs as Outputs]];
  });
}
