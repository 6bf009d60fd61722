import * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
import { ifPresent } from "./known";

/** Pulumi's SDK has no public way to list the resources that a program has declared. */
interface Internals {
  __childResources?: Set<pulumi.Resource>;
}

/** Types that cannot create anything a pod refers to: this package's components, providers, and some Kubernetes kinds. */
const UNRELATED =
  /^(etcd:index:|pulumi:providers:|kubernetes:(apps|policy|networking\.k8s\.io|rbac\.authorization\.k8s\.io)\/|kubernetes:core\/v1:Service$)/;

/** Keys of `pod` that are filled in by defaults, and refer to no other object. */
const NAMES_NOTHING = ["liveness", "topologySpreadConstraints"];

interface Args {
  spec: pulumi.Input<EtcdSpec>;
  owner: pulumi.Input<string>;
  awaits?: boolean | undefined;
}

/** Computes the `createsNoObjects` input, if the config adds something to pods. */
export function aboutProgram({ spec, owner, awaits }: Args): pulumi.Inputs {
  const find = async (): Promise<boolean | undefined> => {
    // Wait for the owner, so that the resources after the cluster in the program have been declared.
    const [known] = await Promise.all([ifPresent(pulumi.output(spec)), ifPresent(pulumi.output(owner))]);
    const adds =
      known?.backup || known?.jobs || Object.keys(known?.pod ?? {}).some((key) => !NAMES_NOTHING.includes(key));
    return adds ? createsNoObjects() : undefined;
  };
  return awaits ? {} : { createsNoObjects: find() };
}

/**
 * Whether the program has so far declared nothing that could create a ServiceAccount, a Secret or another object that a
 * pod refers to. Only types are checked: a resource's name may depend on the cluster, and a chart does not reveal its
 * objects.
 */
function createsNoObjects(): boolean {
  const { __childResources: declared } = (pulumi.runtime.getStackResource() ?? {}) as Internals;
  return declared !== undefined && [...declared].every(isUnrelated);
}

function isUnrelated(resource: pulumi.Resource): boolean {
  const type = pulumi.resourceType(resource);
  const { __childResources: children = [] } = resource as Internals;
  return UNRELATED.test(type) && (type.startsWith("etcd:") || [...children].every(isUnrelated));
}
