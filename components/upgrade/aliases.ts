import type * as pulumi from "@pulumi/pulumi";

/* The URNs that resources had in earlier releases. Pulumi needs them before it calls a provider. */

/** The type of `EtcdHosts` before release 0.1.0. */
export const HOSTS_ALIAS: pulumi.Alias = { type: "etcd:index:EtcdHost" };

/** The children of a `ResourceGroup` were children of the cluster itself. */
export function groupAliases(cluster: pulumi.Resource): pulumi.Alias[] {
  return [{ parent: cluster }];
}

/** Adds the name from before release 0.1.0, which was that of the Kubernetes object. */
export function withObjectAliases(name: string, objectName: string, given: pulumi.Alias[] = []): pulumi.Alias[] {
  if (objectName === name) return given;
  return [...given, ...(given.length > 0 ? given : [{}]).map((alias) => ({ ...alias, name: objectName }))];
}
