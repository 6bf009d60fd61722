import { type CodedProblem, codedProblem, type EtcdSpec, keyName, minorOf } from "../../../config";
import { finalStage, openBootstrap } from "../../../manifests";
import { volumePermissionsProblems } from "../../checks";
import { hasOutdatedClaimMetadata, type KubeCluster, refuse, templateStorage } from "../../cluster";
import {
  asksOtherSize,
  isEmpty,
  isForeign,
  isLess,
  isMadeBy,
  isMisplaced,
  isUnbound,
  namesOf,
  type Volume,
} from "../../data";
import type { LiveWorkload } from "../../ports";

/** The corrected config, and the keys in which it differs from the failed attempt. */
export interface Correction {
  spec: EtcdSpec;
  /** The changed key that requires different PVCs. */
  ofClaims: string | undefined;
  /** The changed key that conflicts with what etcd writes to a volume on its first start. */
  ofData: string | undefined;
}

export function otherStorageKey(workload: LiveWorkload, spec: EtcdSpec): string | undefined {
  const { storage } = spec;
  const { size, className } = templateStorage(workload) ?? storage;
  if (className !== storage.className) return "storage.class";
  if (isLess(size, storage.size) || isLess(storage.size, size)) return "storage.size";
  return hasOutdatedClaimMetadata(workload, spec) ? "commonMetadata" : undefined;
}

/** `founders`: the ETCD_INITIAL_CLUSTER of the failed attempt. */
export function otherDataKey(tried: EtcdSpec, founders: string, spec: EtcdSpec): string | undefined {
  if (tried.name !== spec.name) return "name";
  if (tried.namespace !== spec.namespace) return "namespace";
  if (tried.workload.kind !== spec.workload.kind) return "workload";
  if (minorOf(tried.version) !== minorOf(spec.version)) return "version";
  const wanted = openBootstrap(spec, finalStage(spec).peer).ETCD_INITIAL_CLUSTER;
  if (founders === wanted) return undefined;
  if (founders.split(",").length !== spec.replicas) return "replicas";
  return founders.includes("=https:") === wanted.includes("=https:") ? "clusterDomain" : "tls";
}

/** The PVCs of a failed attempt to recreate. Throws `Refusal` if one must be deleted but may hold data. */
export async function discardedVolumes(
  cluster: KubeCluster,
  workload: LiveWorkload | undefined,
  volumes: Volume[],
  { spec, ofClaims, ofData }: Correction,
): Promise<Volume[]> {
  // A pre-created PVC keeps the class and size that its creator chose.
  const isUnfit = ({ claim }: Volume): boolean =>
    isMadeBy(claim, workload) &&
    (ofClaims === "storage.class" || isMisplaced(claim, spec.storage) || asksOtherSize(claim, spec.storage.size));
  const isBegun = ({ content, ordinal }: Volume): boolean =>
    !["untouched", "no-volume"].includes(content) || ordinal >= spec.replicas;
  // With a new name or namespace, the members get different PVCs, so somebody else's PVCs can stay.
  const isLeftBehind = ({ claim }: Volume): boolean =>
    (ofData === "name" || ofData === "namespace") && isForeign(claim, cluster.spec);
  const isInTheWay = (volume: Volume): boolean =>
    Boolean((ofClaims && isUnfit(volume)) || (ofData && isBegun(volume) && !isLeftBehind(volume)));
  const inTheWay = volumes.filter(isInTheWay);
  const unproven = inTheWay.filter((volume) => !isEmpty(volume, workload) && !isGoing(volume));
  // The printed commands stop the pods, and without their pods the other volumes can no longer be proven empty.
  const byHand = volumes.filter((volume) =>
    isInTheWay(isUnbound(volume.claim) ? volume : { ...volume, content: "unknown" }),
  );
  if (unproven.length > 0) refuse([unprovenProblem((ofClaims ?? ofData)!, cluster.spec, workload, unproven, byHand)]);
  const permissions = await volumePermissionsProblems(cluster, ["delete"]);
  refuse(inTheWay.length > 0 ? permissions : []);
  // Also recreate unused volumes, which may be in a zone that the corrected config excludes.
  const isSpare = (volume: Volume): boolean =>
    permissions.length === 0 && isEmpty(volume, workload) && volume.content !== "unformed";
  return volumes.filter((volume) => inTheWay.includes(volume) || isSpare(volume) || isGoing(volume));
}

/** Whether an interrupted update or a user has begun to delete the PVC. */
function isGoing({ claim }: Volume): boolean {
  return claim.metadata.deletionTimestamp !== undefined;
}

function unprovenProblem(
  key: string,
  { namespace, name }: EtcdSpec,
  workload: LiveWorkload | undefined,
  volumes: Volume[],
  byHand: Volume[],
): CodedProblem {
  const claims = namesOf(volumes);
  const commands = [
    // Scale down first, or the controller would recreate the same PVCs.
    ...(workload ? [`\`kubectl -n ${namespace} scale ${workload.kind.toLowerCase()} ${name} --replicas=0\``] : []),
    `\`kubectl -n ${namespace} delete pvc ${namesOf(byHand).join(" ")}\``,
  ];
  const rule = `this change needs new volumes. The cluster has never been seen running, but nothing proves that PersistentVolumeClaim ${claims.join(", ")} never held a write`;
  const otherwise = volumes.every(({ claim }) => isForeign(claim, { namespace, name }))
    ? `This cluster did not create them. To keep them, choose another ${keyName("name")}, which gives the members different PVCs`
    : "Otherwise first start the members with their previous addresses, count, volumes and etcd version";
  const fix = `If you need nothing on them, run ${commands.join(", ")}, and then the update again. ${otherwise}`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", key, undefined, rule, fix);
}
