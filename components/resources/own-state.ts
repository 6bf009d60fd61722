import * as pulumi from "@pulumi/pulumi";
import { CodedError, keyName, withCode, wrapWarning } from "../../config";
import { runError } from "../arguments/run-error";
import { upgrade } from "../upgrade/state";
import { ifPresent } from "./known";
import { stackName } from "./stack-name";

type Fields = Record<string, unknown>;

/** The resources of the stack, by URN. The outputs of this package's dynamic resources have passed through `upgrade`. */
export type State = Record<string, { type: string; outputs: Fields }>;

/** The dynamic resources of a type. */
export async function findAllInState<Outputs>(type: string): Promise<{ urn: string; outputs: Outputs }[]> {
  return Object.entries(await readState(warnOfRenames))
    .filter(([, each]) => each.type === `pulumi-nodejs:dynamic/etcd:${type}`)
    .map(([urn, { outputs }]) => ({ urn, outputs: outputs as Outputs }));
}

/**
 * The URN of the Identity for `owner`, which is an ID or the full value of the owner annotation. Used to distinguish a
 * renamed component from one whose state was lost.
 */
export async function findOwner(owner: string): Promise<string | undefined> {
  return (await findAllInState<Fields>("Identity")).find(({ outputs }) => outputs.ownerId === idOf(owner))?.urn;
}

const idOf = (owner: unknown): string | undefined => String(owner).split(" ").at(-1);

/** The resource that last updated a component's members. */
export interface LastUpdate {
  urn: string;
  outputs: Fields;
  state: State;
}

/** For `tls.pauseCAChange`. If this update renames the component, the resource is found by its owner's ID. */
export async function readLastUpdate(
  kind: "Rollout" | "HostRollout",
  { name, parent }: { name: string; parent: pulumi.Resource },
  owner: pulumi.Output<string>,
): Promise<LastUpdate | undefined> {
  const state = await readState((failure) => {
    throw runError(
      withCode(
        "ETCD_STATE_UNREADABLE",
        `${keyName("tls.pauseCAChange")} = true: needs the stack's state to keep the old CA, but it could not be read (${failure}). Check the access to the backend, and run the command again`,
      ),
    );
  });
  const type = `pulumi-nodejs:dynamic/etcd:${kind}`;
  const [own, by] = await Promise.all([ifPresent(pulumi.createUrn(name, type, parent)), ifPresent(owner)]);
  const isOwned = (urn: string): boolean =>
    by !== undefined && state[urn]!.type === type && idOf(state[urn]!.outputs.owner) === idOf(by);
  const urn = own !== undefined && own in state ? own : Object.keys(state).find(isOwned);
  return urn === undefined ? undefined : { urn, outputs: state[urn]!.outputs, state };
}

/** Each run reads the state once, at its start. With the Automation API, several runs share one process. */
const states = new WeakMap<object, Promise<State | undefined>>();

function stateOfRun<T>(ifUnreadable: (failure: unknown) => T | Promise<T>): Promise<State | T | undefined> {
  const run = pulumi.runtime.getStackResource();
  const state = (run && states.get(run)) ?? loadState().then((stored) => stored && upgraded(stored));
  if (run) states.set(run, state);
  // No caller may go on with the state of a later release.
  return state.catch((failure) =>
    pulumi.RunError.isInstance(failure) ? Promise.reject(failure) : ifUnreadable(failure),
  );
}

export function stateIfReadable(): Promise<State | undefined> {
  return stateOfRun(() => undefined);
}

export async function readState(ifUnreadable: (failure: unknown) => Promise<State>): Promise<State> {
  return (await stateOfRun(ifUnreadable)) ?? {};
}

function upgraded(stored: State): State {
  const state = { ...stored };
  try {
    for (const [urn, { type, outputs }] of Object.entries(stored))
      if (type.startsWith("pulumi-nodejs:dynamic/etcd:")) state[urn] = { type, outputs: upgrade(outputs) };
  } catch (error) {
    throw error instanceof CodedError ? runError(withCode(error.failureCode, error.message)) : error;
  }
  return state;
}

/** Undefined with Pulumi's mocks. */
async function loadState(): Promise<State | undefined> {
  let failure: unknown;
  // Backends with Pulumi's legacy layout know a stack only by its short name.
  for (const name of [stackName(), pulumi.getStack()]) {
    try {
      return (await pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName: name }))?.outputs;
    } catch (error) {
      failure ??= error;
    }
  }
  throw failure;
}

async function warnOfRenames(failure: unknown): Promise<State> {
  await pulumi.log.warn(
    wrapWarning(
      `the stack's state could not be read, so a component that was renamed without aliases goes unnoticed (${failure}). Check that the preview deletes nothing`,
    ),
  );
  return {};
}
