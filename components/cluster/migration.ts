import type * as pulumi from "@pulumi/pulumi";
import type { EtcdClusterArgs } from "../arguments/args";
import type { ClusterArgs } from "../arguments/cluster-args";
import { type ChildContext, Migration } from "../resources/dynamic";
import type { Dependency } from "../resources/kubernetes-resource";

export interface DeclaredMigration {
  resources: pulumi.Resource[];
  /** Options for the workload. */
  workload: pulumi.CustomResourceOptions;
}

/** Declares the resource that lets `pulumi destroy` abort a migration. See docs/adr/0021. */
export function declareMigration(
  { name, parent, connection }: ChildContext,
  cluster: ClusterArgs,
  migrate: EtcdClusterArgs["migrate"],
  dependsOn: Dependency[],
): DeclaredMigration {
  if (!migrate) return { resources: [], workload: {} };
  const removeOld: unknown = migrate.removeOld;
  const oldStay = !removeOld || removeOld === "false";
  // With `removeOld`, the next update may remove `migrate`, and this resource with it.
  const opts = { parent, connection, dependsOn, ...(oldStay && cluster.protect && { protect: true }) };
  return {
    resources: [new Migration(name, { spec: cluster.spec }, opts)],
    // Migration deletes the workload itself, after its members have left the etcd cluster.
    workload: oldStay ? { retainOnDelete: true } : {},
  };
}
