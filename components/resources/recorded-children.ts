import type * as pulumi from "@pulumi/pulumi";
import { fromWire } from "../state/wire";
import { stateIfReadable } from "./own-state";
import { urnsOf } from "./urns";

/**
 * The stored outputs of a component's children of one type, even if this update renames the component. `suffix`: what
 * their names append to the component's name.
 */
export async function recordedChildren<Outputs>(
  component: pulumi.Resource,
  type: string,
  suffix = /^$/,
): Promise<Outputs[]> {
  const [state = {}, urns] = await Promise.all([stateIfReadable(), urnsOf(component)]);
  const stems = urns.map((urn) => {
    const [stack, project, types, ...names] = urn.split("::");
    return [stack, project, `${types}$${type}`, ...names].join("::");
  });
  return Object.entries(state)
    .filter(([urn]) => stems.some((stem) => urn.startsWith(stem) && suffix.test(urn.slice(stem.length))))
    .map(([, { outputs }]) => fromWire(outputs) as Outputs);
}
