import type * as pulumi from "@pulumi/pulumi";

/** It is no symbol, because `mergeOptions` drops those. */
const OWN = "declaredByPulumiEtcd";

/** Tells a component's own children from resources to which a program gives it as their `parent`. */
export function ownChild<Options extends pulumi.ResourceOptions>(opts: Options): Options {
  return { ...opts, [OWN]: true };
}

export function isOwnChild({ type, opts }: pulumi.ResourceTransformationArgs): boolean {
  return OWN in opts || type.startsWith("pulumi-nodejs:dynamic/etcd:");
}
