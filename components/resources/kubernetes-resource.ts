import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
import { type KubeObject, neverPruned, objectKey, PATCH_FIELD_MANAGER } from "../../manifests";
import type { ClusterArgs, Guard } from "../arguments/cluster-args";
import { afterOrigins } from "../arguments/origins";
import type { ExistingObject, ExistingObjects } from "../providers";
import { withObjectAliases } from "../upgrade/aliases";
import { changedByAdmission } from "./admitted";
import { ifPresent } from "./known";
import { noteComingChild } from "./object-parent";
import { ownChild } from "./own-child";
import { withPlainMetadata } from "./plain-metadata";
import { resetRemovedFields } from "./removed-fields";

export type { ExistingObjects };

/** A promise, because Pulumi must know at declaration whether to import an object, and that is only found out later. */
export type ComingObject = Promise<pulumi.CustomResource>;

/** What a resource may depend on. */
export type Dependency = pulumi.Resource | Promise<pulumi.Resource>;

export interface ObjectOptions extends pulumi.CustomResourceOptions {
  parent: pulumi.Resource;
  /** The objects to import. */
  existing: Promise<ExistingObjects>;
  /** Options that depend on what earlier resources find. They take precedence. */
  late?: Promise<pulumi.CustomResourceOptions>;
}

/** Declares a rendered object. `name` begins with the component's name, so that two clusters never share a name. */
export function declareObject(
  name: string,
  cluster: ClusterArgs,
  render: (spec: EtcdSpec) => KubeObject,
  opts: ObjectOptions,
  guard?: (...args: [...Parameters<Guard>, urn: pulumi.Output<string>]) => KubeObject,
): ComingObject {
  const outline = render(cluster.withPlaceholders);
  const aliases = withObjectAliases(name, outline.metadata.name, opts.aliases as pulumi.Alias[] | undefined);
  const guarded: Guard | undefined =
    guard && ((object, spec) => guard(object, spec, pulumi.createUrn(name, typeOf(outline), opts.parent)));
  const object = cluster.object((spec) => neverPruned(render(spec)), guarded);
  return kubernetesResource(name, object, { ...opts, aliases }, outline);
}

/** Declares a Kubernetes object as a Pulumi resource of its kind. `outline`: the same object with a plain name. */
export function kubernetesResource(
  name: string,
  object: KubeObject,
  { existing, late, ...early }: ObjectOptions,
  outline = object,
): ComingObject {
  const Kind = classOf(object);
  const declare = async (): ComingObject => {
    const found = (await existing)[objectKey(outline)];
    const opts = ownChild(afterOrigins({ ...early, ...(await late) }));
    const ignored = [...(opts.ignoreChanges ?? []), ...(found?.filledIn ?? [])];
    const urn = await ifPresent(pulumi.createUrn(name, typeOf(object), early.parent));
    const wanted = await resetRemovedFields(urn!, await withPlainMetadata(withFieldManager(object, found)));
    const ignoreChanges = [...ignored, ...(await changedByAdmission(urn!, wanted, ignored))];
    return new Kind(name, wanted as never, { ...opts, ignoreChanges, ...(found && { import: found.id }) });
  };
  const coming = declare();
  noteComingChild(early.parent, coming);
  return coming;
}

function withFieldManager(object: KubeObject, found: ExistingObject | undefined): KubeObject {
  const manager = found?.fieldManager;
  if (!manager) return object;
  type Annotations = Record<string, string> | undefined;
  type Metadata = { annotations?: Annotations | pulumi.Output<Annotations> };
  const extended = (own: Annotations): Annotations => ({ [PATCH_FIELD_MANAGER]: manager, ...own });
  // Avoid `pulumi.output`, with which one unknown annotation would make them all unknown.
  const add = ({ annotations, ...metadata }: Metadata): Metadata => ({
    ...metadata,
    annotations: pulumi.Output.isInstance<Annotations>(annotations)
      ? annotations.apply(extended)
      : extended(annotations),
  });
  const given: Metadata | pulumi.Output<Metadata> = object.metadata;
  const metadata: unknown = pulumi.Output.isInstance<Metadata>(given) ? given.apply(add) : add(given);
  return { ...object, metadata: metadata as KubeObject["metadata"] };
}

function typeOf({ apiVersion, kind }: KubeObject): string {
  return `kubernetes:${apiVersion === "v1" ? "core/v1" : apiVersion}:${kind}`;
}

/** The classes take the object's own fields. */
type ResourceClass = new (name: string, args: never, opts: pulumi.CustomResourceOptions) => pulumi.CustomResource;

function classOf({ apiVersion, kind }: KubeObject): ResourceClass {
  switch (`${apiVersion}/${kind}`) {
    case "v1/Namespace":
      return k8s.core.v1.Namespace;
    case "v1/Service":
      return k8s.core.v1.Service;
    case "apps/v1/StatefulSet":
      return k8s.apps.v1.StatefulSet;
    case "policy/v1/PodDisruptionBudget":
      return k8s.policy.v1.PodDisruptionBudget;
    case "v1/PersistentVolumeClaim":
      return k8s.core.v1.PersistentVolumeClaim;
    case "batch/v1/CronJob":
      return k8s.batch.v1.CronJob;
    case "networking.k8s.io/v1/NetworkPolicy":
      return k8s.networking.v1.NetworkPolicy;
    default:
      return k8s.apiextensions.CustomResource;
  }
}
