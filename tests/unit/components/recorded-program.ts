import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, readStackConfig } from "../../../components";
import { fromWire, toWire } from "../../../components/state/wire";
import {
  type RecordedResource,
  type RecordedState,
  SCRUBBED,
  SECRET_KEY,
  SECRET_MARK,
  stackOf,
} from "./recorded-state";

/** A resource that the present program declares. */
export interface Declared {
  type: string;
  /**
   * The URNs by which Pulumi finds the resource in a state: its own, and those of its aliases and of its parent's
   * aliases.
   */
  urns: string[];
  /** The inputs before `check`. Every secret is replaced by `SCRUBBED`. */
  inputs: Record<string, unknown>;
  replacementTrigger: unknown;
  protect: boolean;
}

type Noted = Pick<pulumi.ResourceTransformationArgs, "resource" | "type" | "name"> & {
  opts: pulumi.CustomResourceOptions;
};

/** Parts of the SDK that its types lack. */
type Internals = { __name: string; __aliases: pulumi.Output<string>[] };
const internals = (resource: pulumi.Resource) => resource as unknown as Internals;
const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };
const { allAliases } = pulumi as unknown as {
  /** Includes the aliases that follow from the parent's aliases. */
  allAliases: (
    aliases: pulumi.Input<pulumi.URN | pulumi.Alias>[],
    name: string,
    type: string,
    parent: pulumi.Resource,
    parentName: string,
  ) => pulumi.Output<string>[];
};

/**
 * Runs the present program with the config of a recorded state. The resources return their recorded outputs, like in a
 * preview without changes, so that inputs which depend on other resources have their real values. `keeps`: whether a
 * config without `defaults: 2` gets the lines that keep its values.
 */
export async function declaredFor(state: RecordedState, keeps = true): Promise<Declared[]> {
  const { project, stack } = stackOf(state);
  const noted: Noted[] = [];
  const declared: Declared[] = [];
  const newResource = async ({ type, name, inputs, custom }: pulumi.runtime.MockResourceArgs) => {
    const note = noted.find((each) => each.type === type && each.name === name)!;
    const urns = await urnsOf(note);
    const recorded = state.resources.find(({ urn }) => urns.includes(urn));
    if (custom) {
      const { protect = false } = note.opts;
      const replacementTrigger = await note.opts.replacementTrigger;
      declared.push({ type, urns, inputs: withoutSecrets(inputs), replacementTrigger, protect });
    }
    const moved = !keeps && type.endsWith("Rollout") && { __spec: inputs.__spec };
    return { id: recorded?.id ?? `${name}-id`, state: withoutSecrets({ ...answer(type, inputs, recorded), ...moved }) };
  };
  // The keys' triggers depend on the stored certificates.
  const signed = state.resources.filter(({ type }) => type.endsWith(":LocallySignedCert"));
  const outputs = Object.fromEntries(signed.map(({ urn, type, outputs }) => [urn, withoutSecrets({ type, outputs })]));
  await pulumi.runtime.setMocks(
    { newResource, call: () => (signed.length > 0 ? { outputs } : {}) },
    project,
    stack,
    true,
    "organization",
  );
  pulumi.runtime.setAllConfig(configOf(state));
  const taking: pulumi.ResourceTransformation = ({ resource, type, name, opts }) => {
    noted.push({ resource, type, name, opts });
    return undefined;
  };
  // The same declaration as in the recorded program.
  const Component = `${project}:hosts` in state.config ? EtcdHosts : EtcdCluster;
  new Component("etcd", keeps ? withKeptValues(readStackConfig(), state) : readStackConfig(), {
    transformations: [taking],
  });
  // Waiting for outputs would never end: a preview does not know the outputs of a new resource.
  await waitForRPCs();
  return declared;
}

/** The arguments with the lines of docs/configuration.md that turn the defaults off, for a stack that lacks them. */
function withKeptValues(args, { resources }: RecordedState) {
  if (args.defaults !== undefined) return args;
  const { spec } = fromWire(resources.find(({ type }) => type.endsWith("Rollout"))!.outputs!);
  const { tls, settings, service, pod, hosts } = args;
  const clients = tls?.clients?.map((each) => ({ ...each, privateKey: { encoding: "PKCS1", ...each.privateKey } }));
  return {
    ...args,
    settings: { autoCompaction: { retention: 0 }, ...settings },
    tls: tls && { peer: { membersOnly: spec.tls.peer !== undefined }, ...tls, clients },
    ...(hosts
      ? { protect: args.protect ?? false }
      : {
          service: { stableEndpoints: false, ...service },
          pod: { liveness: spec.pod?.liveness ?? "read", topologySpreadConstraints: [], ...pod },
        }),
  };
}

/** The owner's ID that the first update creates. Earlier releases had no IDs. */
export const OWNER_ID = "00000000-0000-4000-8000-000000000000";

/** The outputs of a resource after the first update by this code. */
function answer(type: string, inputs: Record<string, unknown>, recorded: RecordedResource | undefined) {
  if (type.endsWith(":Identity")) return { ...inputs, ...toWire({ ownerId: OWNER_ID }), ...recorded?.outputs };
  if (!type.startsWith("pulumi-nodejs:dynamic/") || !recorded?.outputs) return recorded?.outputs ?? inputs;
  return { ...toWire(fromWire(recorded.outputs)), ...withPodDefaults(inputs, recorded.outputs) };
}

/** The check of Rollout adds the defaults that the running pods have to the spec. */
export function withPodDefaults(inputs, outputs) {
  const podDefaults = outputs.__spec?.podDefaults;
  return podDefaults ? { ...inputs, __spec: { ...inputs.__spec, podDefaults } } : inputs;
}

/** Pulumi passes objects and lists to the program as JSON. */
function configOf({ config }: RecordedState): Record<string, string> {
  const text = (value: unknown) => (typeof value === "object" ? JSON.stringify(value) : String(value));
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, text(value)]));
}

async function urnsOf({ resource, type, name, opts: { aliases = [], parent } }: Noted): Promise<string[]> {
  const all = parent
    ? allAliases(aliases, name, type, parent, internals(parent).__name)
    : internals(resource).__aliases;
  return resolved(pulumi.all([pulumi.createUrn(name, type, parent), ...all]));
}

function resolved<T>(output: pulumi.Output<T>): Promise<T> {
  return new Promise((resolve) => output.apply(resolve));
}

/** Replaces every secret with `SCRUBBED`, in states and in a program's inputs. */
export function withoutSecrets<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withoutSecrets) as T;
  if (typeof value !== "object" || value === null) return value;
  const fields = value as Record<string, unknown>;
  if (fields[SECRET_KEY] === SECRET_MARK) return SCRUBBED as T;
  return Object.fromEntries(Object.entries(fields).map(([key, inner]) => [key, withoutSecrets(inner)])) as T;
}

/** The declared resource that continues a resource of the state. */
export function successorOf({ urn }: RecordedResource, declared: Declared[]): Declared {
  const successor = declared.find(({ urns }) => urns.includes(urn));
  if (!successor) throw new Error(`the program declares no resource with this URN or with an alias for it: ${urn}`);
  return successor;
}
