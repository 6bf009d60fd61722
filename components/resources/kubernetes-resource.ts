import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import type { ClusterArgs, Guard } from "../arguments/cluster-args";

/** Declares a rendered object. `name` begins with the component's name, so that two clusters never share a name. */
export function declareObject(
  name: string,
  cluster: ClusterArgs,
  render: (spec: EtcdSpec) => KubeObject,
  opts: pulumi.CustomResourceOptions,
  guard?: Guard,
): pulumi.CustomResource {
  // Releases before 0.1.0 named the resource like its Kubernetes object.
  const formerName = render(cluster.shape).metadata.name;
  const former = (opts.aliases ?? []) as pulumi.Alias[];
  const renamed =
    formerName === name ? [] : (former.length > 0 ? former : [{}]).map((alias) => ({ ...alias, name: formerName }));
  const aliases = [...former, ...renamed];
  return kubernetesResource(name, cluster.object(render, guard), { ...opts, aliases });
}

/** A Kubernetes object as the Pulumi resource of its kind. */
export function kubernetesResource(
  name: string,
  object: KubeObject,
  opts: pulumi.CustomResourceOptions,
): pulumi.CustomResource {
  // The classes take the object's own fields.
  const args: object = object;
  switch (`${object.apiVersion}/${object.kind}`) {
    case "v1/Namespace":
      return new k8s.core.v1.Namespace(name, args, opts);
    case "v1/Service":
      return new k8s.core.v1.Service(name, args, opts);
    case "apps/v1/StatefulSet":
      return new k8s.apps.v1.StatefulSet(name, args as k8s.apps.v1.StatefulSetArgs, opts);
    case "policy/v1/PodDisruptionBudget":
      return new k8s.policy.v1.PodDisruptionBudget(name, args, opts);
    case "v1/PersistentVolumeClaim":
      return new k8s.core.v1.PersistentVolumeClaim(name, args, opts);
    case "batch/v1/CronJob":
      return new k8s.batch.v1.CronJob(name, args as k8s.batch.v1.CronJobArgs, opts);
    case "networking.k8s.io/v1/NetworkPolicy":
      return new k8s.networking.v1.NetworkPolicy(name, args, opts);
    default:
      return new k8s.apiextensions.CustomResource(name, object, opts);
  }
}
