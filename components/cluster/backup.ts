import { renderBackup, renderBackupClaim } from "../../manifests";
import type { ClusterArgs } from "../arguments/cluster-args";
import type { Membership, Place } from "../resources/dynamic";
import { type ComingObject, declareObject, type ObjectOptions } from "../resources/kubernetes-resource";
import { forcedIfContested } from "./forced";

/** Declares the volume for the snapshots, if the config asks for one. It outlives the cluster and the stack. */
export function declareBackupClaim(name: string, cluster: ClusterArgs, opts: ObjectOptions): ComingObject[] {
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
export function declareBackup(place: Place, cluster: ClusterArgs, membership: Membership): ComingObject[] {
  const { name, parent, first } = place;
  return renderBackup(cluster.shape).map((_, index) =>
    declareObject(
      name,
      cluster,
      (spec) => renderBackup(spec)[index]!,
      { parent, existing: first!.existing, dependsOn: [membership] },
      (object) => forcedIfContested(object, place),
    ),
  );
}
