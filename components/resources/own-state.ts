import * as pulumi from "@pulumi/pulumi";
import { keyName, withCode, wrapWarning } from "../../config";
import { runError } from "../arguments/run-error";
import { fromWire } from "../state/wire";
import { ifPresent } from "./known";
import { stackName } from "./rollout-outputs";

type Fields = Record<string, unknown>;

/** The resources of the stack, by URN. */
export type State = Record<string, { type: string; outputs: Fields }>;

/**
 * The URN of a dynamic resource in this stack's state whose outputs match. Used to distinguish a renamed component from
 * one whose state was lost.
 */
export async function findInState(type: string, matches: (outputs: Fields) => boolean): Promise<string | undefined> {
  return (await findAllInState<Fields>(type)).find(({ outputs }) => matches(outputs))?.urn;
}

/** The dynamic resources of a type. */
export async function findAllInState<Outputs>(type: string): Promise<{ urn: string; outputs: Outputs }[]> {
  return Object.entries(await readState().catch(warnOfRenames))
    .filter(([, each]) => each.type === `pulumi-nodejs:dynamic/etcd:${type}`)
    .map(([urn, { outputs }]) => ({ urn, outputs: fromWire(outputs) as Outputs }));
}

/** The URN of the Identity for `owner`, which is an ID or the full value of the owner annotation. */
export function findOwner(owner: string): Promise<string | undefined> {
  return findInState("Identity", ({ ownerId }) => ownerId === owner.split(" ").at(-1));
}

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
  const state = await readState().catch((failure) => {
    throw runError(
      withCode(
        "ETCD_STATE_UNREADABLE",
        `${keyName("tls.pauseCAChange")} = true: needs the stack's state to keep the old CA, but it could not be read (${failure}). Check the access to the backend, and run the command again`,
      ),
    );
  });
  const type = `pulumi-nodejs:dynamic/etcd:${kind}`;
  const [own, by] = await Promise.all([ifPresent(pulumi.createUrn(name, type, parent)), ifPresent(owner)]);
  const idOf = (text: unknown): string | undefined => String(text).split(" ").at(-1);
  const isOwned = (urn: string): boolean =>
    by !== undefined && state[urn]!.type === type && idOf(fromWire(state[urn]!.outputs).owner) === idOf(by);
  const urn = own !== undefined && own in state ? own : Object.keys(state).find(isOwned);
  return urn === undefined ? undefined : { urn, outputs: fromWire(state[urn]!.outputs), state };
}

/** Each run reads the state once, at its start. With the Automation API, several runs share one process. */
const states = new WeakMap<object, Promise<State | undefined>>();

function stateOfRun(): Promise<State | undefined> {
  const run = pulumi.runtime.getStackResource();
  const state = (run && states.get(run)) ?? loadState();
  if (run) states.set(run, state);
  return state;
}

export function stateIfReadable(): Promise<State | undefined> {
  return stateOfRun().catch(() => undefined);
}

export async function readState(): Promise<State> {
  return (await stateOfRun()) ?? {};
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
