import { type EtcdSpec, keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import { claimFromTemplate, type KubeCluster, type KubeObservation } from "../cluster";
import { type LiveWorkload, type RbacPermission, tolerate } from "../ports";
import { hasStaticVolume, isLess, type Pvc, readClaims } from "./claim";
import { classOf, nextStorage } from "./volume-class";

/** Where new volumes come from. */
export interface Supply {
  className: string;
  /** Whether volumes are pre-provisioned, so that every PVC uses one up; absent if unknown. */
  isStatic?: boolean;
  /** Whether volumes outlive their PVCs. */
  retains?: boolean;
}

const GET_CLASS: RbacPermission = { group: "storage.k8s.io", resource: "storageclasses", verb: "get" };
export const LIST_VOLUMES: RbacPermission = { group: "", resource: "persistentvolumes", verb: "list" };

export async function may({ ports }: KubeCluster, ...permissions: RbacPermission[]): Promise<boolean> {
  return (await ports.kube.missingPermissions(permissions)).length === 0;
}

export async function readSupply(
  cluster: KubeCluster,
  workload: LiveWorkload,
  storage: EtcdSpec["storage"],
): Promise<Supply> {
  const [claims, named, mayGet] = await Promise.all([
    memberClaims(cluster),
    storage.className ?? defaultClass(cluster, workload),
    may(cluster, GET_CLASS),
  ]);
  const className = named ?? classOf(claims[0] ?? {});
  if (className === "") return { className, isStatic: true };
  const found = mayGet && (await cluster.ports.kube.get("storage.k8s.io/v1", "StorageClass", undefined, className));
  if (found)
    return {
      className,
      isStatic: found.provisioner === "kubernetes.io/no-provisioner",
      retains: found.reclaimPolicy === "Retain",
    };
  const alike = claims.find((claim) => classOf(claim) === className);
  return { className, isStatic: alike && hasStaticVolume(alike) };
}

interface Volume {
  spec?: Pvc["spec"] & {
    capacity?: { storage?: string };
    accessModes?: string[];
    volumeMode?: string;
    claimRef?: { name: string; namespace: string };
  };
  status?: { phase?: string };
}

/** Whether there is an available PersistentVolume that this PVC could bind. */
export async function hasSpareVolume(
  { ports, spec: { namespace } }: KubeCluster,
  claim: string,
  { className, size }: EtcdSpec["storage"],
): Promise<boolean> {
  const volumes: (KubeObject & Volume)[] = await ports.kube.list("v1", "PersistentVolume", undefined);
  return volumes.some(({ metadata, spec = {}, status }) => {
    const { claimRef, capacity, accessModes = [], volumeMode } = spec;
    if (status?.phase !== "Available" || metadata.deletionTimestamp !== undefined) return false;
    if (claimRef && (claimRef.name !== claim || claimRef.namespace !== namespace)) return false;
    const isMountable = accessModes.includes("ReadWriteOnce") && volumeMode !== "Block";
    return isMountable && classOf({ spec }) === className && !isLess(capacity?.storage, size);
  });
}

/** Notes if new volumes would get a default StorageClass that differs from the members' current one. */
export async function defaultClassNotes({ cluster, workload }: KubeObservation, spec: EtcdSpec): Promise<string[]> {
  if (!workload || nextStorage(workload, spec).className !== undefined) return [];
  const [next, claims] = await Promise.all([defaultClass(cluster, workload), memberClaims(cluster)]);
  const current = claims.map(classOf).find((className) => className !== next);
  if (next === undefined || current === undefined) return [];
  return [
    `new volumes get the default StorageClass "${next}", while members have "${current}": to keep that class, set it in ${keyName("storage.class")}`,
  ];
}

/**
 * A dry run shows the default class without cluster-wide permissions. Undefined if there is none, or the dry run is
 * rejected.
 */
async function defaultClass({ ports, spec }: KubeCluster, workload: LiveWorkload): Promise<string | undefined> {
  const claim = claimFromTemplate(workload, `${spec.name}-default-class`, { size: spec.storage.size });
  const admitted: (KubeObject & Pvc) | undefined = await ports.kube
    .apply(claim, { dryRun: true })
    .catch(tolerate("forbidden", "invalid", "not-found", "other"));
  return admitted?.spec?.storageClassName;
}

async function memberClaims(cluster: KubeCluster): Promise<(KubeObject & Pvc)[]> {
  return (await readClaims(cluster, cluster.spec.replicas)).map(({ claim }) => claim);
}
