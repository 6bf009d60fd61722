import * as pulumi from "@pulumi/pulumi";
import { fromWire } from "../state/wire";
import { stackName } from "./rollout-outputs";

type Fields = Record<string, unknown>;

/**
 * The URN under which this stack's state has a dynamic resource with such outputs. It tells a renamed component from one whose
 * state was lost. Pulumi loads the whole state for it.
 */
export async function findInState(type: string, matches: (outputs: Fields) => boolean): Promise<string | undefined> {
  const found = Object.entries(await readState()).find(
    ([, each]) => each.type === `pulumi-nodejs:dynamic/etcd:${type}` && matches(fromWire(each.outputs)),
  );
  return found?.[0];
}

/** The Identity of this owner, which is an ID or the whole text of the annotation. */
export function findOwner(owner: string): Promise<string | undefined> {
  return findInState("Identity", ({ ownerId }) => ownerId === owner.split(" ").at(-1));
}

async function readState(): Promise<Record<string, { type: string; outputs: Fields }>> {
  let failure: unknown;
  // Backends of Pulumi's first layout know a stack only by its last name.
  for (const name of [stackName(), pulumi.getStack()]) {
    try {
      return (
        (await pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName: name }))?.outputs ?? {}
      );
    } catch (error) {
      failure ??= error;
    }
  }
  await pulumi.log.warn(
    `the stack's state could not be read, so a component that was renamed without aliases goes unnoticed (${failure}). Check that the preview deletes nothing`,
  );
  return {};
}
