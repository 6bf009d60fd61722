import type * as pulumi from "@pulumi/pulumi";
import { renderBackup, renderBackupClaim } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import type { Membership } from "../resources/dynamic";
import { declareObject } from "../resources/kubernetes-resource";

/** Declares the volume for the snapshots, if the config asks for one. It outlives the cluster and the stack. */
export function declareBackupClaim(
  name: string,
  cluster: ClusterArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource[] {
  return renderBackupClaim(cluster.shape).map((_, index) =>
    declareObject(`${name}-backups`, cluster, (spec) => renderBackupClaim(spec)[index]!, {
      ...opts,
      retainOnDelete: true,
    }),
  );
}

/**
 * Declares the CronJob, if the config asks for it. It follows the members: it connects to them as they are after the
 * walk.
 */
export function declareBackup(
  name: string,
  cluster: ClusterArgs,
  membership: Membership,
  parent: pulumi.Resource,
): pulumi.Resource[] {
  return renderBackup(cluster.shape).map((_, index) =>
    declareObject(name, cluster, (spec) => renderBackup(spec)[index]!, { parent, dependsOn: [membership] }),
  );
}
