import { describeProblem } from "../../../config";
import type { KubeCluster } from "../../cluster";
import {
  claimName,
  hasSpareVolume,
  isUnbound,
  LIST_VOLUMES,
  may,
  missingClass,
  ownBackupVolume,
  readClaim,
} from "../../data";

/** Warns about missing StorageClasses for a new cluster. It does not refuse, because the same program may create them. */
export async function classWarnings(cluster: KubeCluster): Promise<string[]> {
  const backups = ownBackupVolume(cluster.spec);
  const [ofMembers, ofBackups] = await Promise.all([
    missingClass(cluster, "storage.class", cluster.spec.storage.className),
    backups ? missingClass(cluster, "backup.volume.class", backups.class) : [],
  ]);
  const isProvided = ofMembers.length > 0 && (await hasVolume(cluster));
  return [...(isProvided ? [] : ofMembers), ...ofBackups].map(describeProblem);
}

/** Pre-provisioned volumes need no StorageClass. */
async function hasVolume(cluster: KubeCluster): Promise<boolean> {
  const { className = "", size } = cluster.spec.storage;
  const claim = await readClaim(cluster, 0);
  if (claim && !isUnbound(claim) && (claim.spec?.storageClassName ?? "") === className) return true;
  const name = claimName(cluster.spec, 0);
  return (await may(cluster, LIST_VOLUMES)) && hasSpareVolume(cluster, name, { className, size });
}
