import { renderBackup, renderBackupClaim } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import type { ChildContext, Membership } from "../resources/dynamic";
import { type ComingObject, declareObject, type ObjectOptions } from "../resources/kubernetes-resource";
import { withForceOnConflict } from "./force-on-conflict";

/** Declares the PVC for snapshots, if configured. It outlives the cluster and the stack. */
export function declareBackupClaim(name: string, cluster: ClusterArgs, opts: ObjectOptions): ComingObject[] {
  return renderBackupClaim(cluster.withPlaceholders).map((_, index) =>
    declareObject(`${name}-backups`, cluster, (spec) => renderBackupClaim(spec)[index]!, {
      ...opts,
      retainOnDelete: true,
    }),
  );
}

/**
 * Declares the backup CronJob, if configured. It depends on Membership because it connects with the settings that the
 * members have after the rollout.
 */
export function declareBackup(place: ChildContext, cluster: ClusterArgs, membership: Membership): ComingObject[] {
  const { name, parent, first } = place;
  return renderBackup(cluster.withPlaceholders).map((_, index) =>
    declareObject(
      name,
      cluster,
      (spec) => renderBackup(spec)[index]!,
      { parent, existing: first!.existing, dependsOn: [membership] },
      (object) => withForceOnConflict(object, place),
    ),
  );
}
