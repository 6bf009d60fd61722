import { backupClaimName, type EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import { type KubeCluster, managersOf, waitFor } from "../cluster";
import type { KubePorts, Named } from "../ports";
import { isUnbound, type Pvc } from "./claim";
import { deleteData } from "./deletion";

const KIND = "PersistentVolumeClaim";

/** No pod can use an unbound PVC, so nothing delays its deletion for long. */
const DELETION_MS = 60_000;

/** The snapshot PVC that the cluster creates; undefined if the config has none, or names an existing one. */
export function ownBackupVolume(spec: EtcdSpec | undefined): { size: string; class?: string | undefined } | undefined {
  const volume = spec?.backup?.volume;
  return volume && "size" in volume ? volume : undefined;
}

/** Whether the snapshot PVC has never been bound, and was created with a different StorageClass from the config's. */
export async function mustRemakeBackupClaim(cluster: KubeCluster): Promise<boolean> {
  const volume = ownBackupVolume(cluster.spec);
  const claim = volume && (await readBackupClaim(cluster));
  if (!claim || !isUnbound(claim)) return false;
  // Pulumi does not own a class that Kubernetes has filled in.
  const isAsked = managersOf(claim).some(
    ({ manager, fieldsV1 }) => manager.startsWith("pulumi") && fieldsV1["f:spec"]?.["f:storageClassName"],
  );
  return volume.class !== (isAsked ? claim.spec?.storageClassName : undefined);
}

function readBackupClaim(cluster: KubeCluster): Promise<(KubeObject & Pvc) | undefined> {
  return cluster.get("v1", KIND, backupClaimName(cluster.spec));
}

/** Pulumi never deletes this PVC, so it cannot replace it. */
export function deleteUnusedBackupClaim(ports: KubePorts, place: Named): Promise<void> {
  const { kube, clock } = ports;
  const name = backupClaimName(place as EtcdSpec);
  const what = `${KIND} ${name} to be deleted`;
  return waitFor({ clock, code: "ETCD_DELETION_BLOCKED", what, deadlineMs: DELETION_MS }, async () => {
    const claim = await kube.get("v1", KIND, place.namespace, name);
    if (!claim || !isUnbound(claim as Pvc)) return { done: undefined };
    return (
      (await deleteData({ reason: "unbound-backup", cluster: { ports, spec: place }, claims: [claim] })) ??
      "it is still there"
    );
  });
}

/**
 * The previous config, without a snapshot StorageClass that never provisioned a volume. `isRemade`: whether this update
 * has detected that case.
 */
export async function withLiveBackupClaim(
  cluster: KubeCluster,
  previous: EtcdSpec | undefined,
  isRemade = false,
): Promise<EtcdSpec | undefined> {
  const [before, volume] = [ownBackupVolume(previous), ownBackupVolume(cluster.spec)];
  if (!before || !volume || before.class === volume.class) return previous;
  const claim = await readBackupClaim(cluster);
  // An interrupted update may have recreated the PVC.
  const isNew =
    !claim || (isUnbound(claim) && claim.spec?.storageClassName !== before.class && before.class !== undefined);
  if (!isRemade && !isNew) return previous;
  return { ...previous!, backup: { ...previous!.backup!, volume: cluster.spec.backup!.volume! } };
}
