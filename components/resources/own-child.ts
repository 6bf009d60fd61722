import type * as pulumi from "@pulumi/pulumi";

/** A string key, because `mergeOptions` drops symbols. */
const OWN = "declaredByPulumiEtcd";

/** Marks a component's own children, as opposed to resources that the program declares with it as their `parent`. */
export function ownChild<Options extends pulumi.ResourceOptions>(opts: Options): Options {
  return { ...opts, [OWN]: true };
}

export function isOwnChild({ type, opts }: pulumi.ResourceTransformationArgs): boolean {
  return OWN in opts || type.startsWith("pulumi-nodejs:dynamic/etcd:");
}
