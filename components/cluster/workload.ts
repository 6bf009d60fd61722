import * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, same, withCode } from "../../config";
import {
  DEFAULT_CONTAINER,
  type KubeObject,
  OWNER,
  objectKey,
  POD_DEFAULTS,
  pulumiId,
  REVOCATIONS,
  TEMPLATE_HASH,
  TLS_SETTINGS,
} from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import { filledIn } from "../arguments/placeholder";
import { runError } from "../arguments/run-error";
import type { Rollout } from "../resources/dynamic";
import { ifPresent } from "../resources/known";
import type { ExistingObjects } from "../resources/kubernetes-resource";
import { declaredSpec, type RolloutSpec } from "../state/rollout-spec";
import { onlyIf } from "./only-if";

type Rendered = KubeObject & { spec: { template: Template } };

interface Template {
  metadata: { annotations: Record<string, string> };
  spec: {
    containers: { lifecycle?: unknown; args?: unknown; volumeMounts?: unknown }[];
    initContainers?: unknown;
    volumes?: { name: string; secret?: { secretName: unknown } }[];
  };
}

/** Replaced by the trust bundle's revision. */
const PLACEHOLDER = "revision-of-the-trust-bundle";

/**
 * The workload's arguments. If a preview does not know the trust bundle's revision, only the fields that contain it are
 * unknown, so the preview still shows changes to flags, volumes and mounts. `mayHold`: members may still serve their
 * old server certificate, so only Rollout knows which Secret they mount.
 */
export function workloadArgs(
  render: (trustRevision: string | undefined, rolledOut?: RolloutSpec) => KubeObject,
  trustRevision: pulumi.Output<string | undefined> | undefined,
  rolledOut: pulumi.Output<RolloutSpec>,
  mayHold = false,
): KubeObject {
  const templateOf = (...args: Parameters<typeof render>): Template => (render(...args) as Rendered).spec.template;
  const placeholder = trustRevision && PLACEHOLDER;
  const manifest = render(placeholder) as Rendered;
  const { metadata, spec } = manifest.spec.template;
  const hash = pulumi
    .all([trustRevision, rolledOut])
    .apply(([revision, known]) => templateOf(revision, known as RolloutSpec).metadata.annotations[TEMPLATE_HASH]);
  Object.assign(metadata.annotations, { [TEMPLATE_HASH]: hash });
  const object = rolledOut.apply((known) => render(placeholder, known) as Rendered);
  const whole = object.apply((each) => each.spec.template);
  const server = serverVolume(manifest.spec.template);
  if (server && mayHold) {
    server.secretName = whole.apply((each) => serverVolume(each)!.secretName);
    Object.assign(manifest.metadata.annotations!, {
      [TLS_SETTINGS]: object.apply((each) => each.metadata.annotations![TLS_SETTINGS]),
    });
  }
  for (const name of [POD_DEFAULTS, DEFAULT_CONTAINER])
    Object.assign(metadata.annotations, { [name]: whole.apply((each) => each.metadata.annotations[name]) });
  spec.containers[0]!.lifecycle = whole.apply((each) => each.spec.containers[0]!.lifecycle);
  spec.initContainers ??= whole.apply((each) => each.spec.initContainers);
  if (!trustRevision) return manifest;
  const filled = (each: KubeObject): Rendered => filledIn(each, PLACEHOLDER, trustRevision) as Rendered;
  const listed = ifPresent(rolledOut).then((known) =>
    known?.revocations ? filled(render(placeholder, known)) : undefined,
  );
  return withListFields(filled(manifest), listed);
}

/**
 * Takes the fields that a revocation list changes from `listed`, since only Rollout knows whether there is one. They stay
 * known in a preview that does not know Rollout's result.
 */
function withListFields(manifest: Rendered, listed: Promise<Rendered | undefined>): KubeObject {
  const take = <T extends object>(holder: (each: Rendered) => T, field: keyof T): void => {
    const own = holder(manifest)[field];
    Object.assign(holder(manifest), {
      [field]: pulumi.output(listed.then((each) => (each ? holder(each)[field] : own))),
    });
  };
  take(({ metadata }) => metadata.annotations!, TLS_SETTINGS);
  take(({ spec }) => spec.template.metadata.annotations, REVOCATIONS);
  take(({ spec }) => spec.template.spec, "volumes");
  take(({ spec }) => spec.template.spec.containers[0]!, "args");
  take(({ spec }) => spec.template.spec.containers[0]!, "volumeMounts");
  return manifest;
}

function serverVolume({ spec }: Template): { secretName: unknown } | undefined {
  return spec.volumes?.find(({ name }) => name === "tls-server")?.secret;
}

/** The workload to import, if any. A migration or restore creates it before Pulumi does, and deletes it when aborted. */
export async function existingWorkload(
  before: Promise<ExistingObjects>,
  rollout: Rollout,
  cluster: ClusterArgs,
): Promise<ExistingObjects> {
  const { name, workload } = cluster.withPlaceholders;
  const key = objectKey({ kind: workload.kind, metadata: { name } });
  const [{ [key]: found }, { created, deleted } = {}] = await Promise.all([before, rollout.workloadChange]);
  if (found && found.uid !== deleted) return { [key]: found };
  const id = created && (await ifPresent(pulumi.output(cluster.from((metadata) => pulumiId({ metadata })))));
  return id ? { [key]: { id, uid: created, filledIn: [] } } : {};
}

/** Adds the owner annotation. The first preview does not know the owner's ID. */
export function withOwner(workload: KubeObject, owner: pulumi.Output<string>): KubeObject {
  const annotations = { ...workload.metadata.annotations, [OWNER]: owner as unknown as string };
  return { ...workload, metadata: { ...workload.metadata, annotations } };
}

/**
 * Fails the program if Rollout did not run for this spec, as with `pulumi up --target`. Without Rollout nothing has
 * checked that Pulumi does not replace the workload, and no member has the new template.
 */
export function requireRollout(
  workload: KubeObject,
  rolledOut: pulumi.Output<EtcdSpec>,
  spec: EtcdSpec,
  mayWait: (last: EtcdSpec) => Promise<boolean>,
): KubeObject {
  return onlyIf(workload, "replicas", rolledOut, (found) => assertRolledOut(found, spec), mayWait);
}

export function assertRolledOut(rolledOut: EtcdSpec, spec: EtcdSpec): void {
  if (same(declaredSpec(rolledOut), spec)) return;
  throw runError(
    withCode(
      "ETCD_PARTIAL_UPDATE",
      `${spec.workload.kind} ${spec.namespace}/${spec.name}: the members have not been updated to this config. Run the update for the whole stack, without --target or --exclude, or exclude the whole component`,
    ),
  );
}
