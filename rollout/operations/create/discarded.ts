import { type CodedProblem, codedProblem, type EtcdSpec, minorOf } from "../../../config";
import { finalStage, openBootstrap } from "../../../manifests";
import { volumeRightsProblems } from "../../checks";
import { type KubeCluster, refuse, templateStorage } from "../../cluster";
import { asksOtherSize, hasStaticVolume, isLess, isMisplaced } from "../../data";
import type { LiveWorkload } from "../../ports";
import { isEmpty, namesOf, type Volume } from "./evidence";

/** The corrected config, and the keys in which it differs from the failed attempt. */
export interface Correction {
  spec: EtcdSpec;
  /** It asks for other volumes. */
  ofClaims: string | undefined;
  /** It does not fit what etcd writes to a volume when it first starts. */
  ofData: string | undefined;
}

export function otherStorageKey(workload: LiveWorkload, { storage }: EtcdSpec): string | undefined {
  const { size, className } = templateStorage(workload) ?? storage;
  if (className !== storage.className) return "storage.class";
  return isLess(size, storage.size) || isLess(storage.size, size) ? "storage.size" : undefined;
}

/** `founders`: the list with which the members were to begin. */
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

/** The claims of a failed attempt that are made again. Throws `Refusal` if one is in the way, and may have data. */
export async function discardedVolumes(
  cluster: KubeCluster,
  workload: LiveWorkload | undefined,
  volumes: Volume[],
  { spec, ofClaims, ofData }: Correction,
): Promise<Volume[]> {
  const isUnfit = ({ claim }: Volume): boolean =>
    ofClaims === "storage.class" || isMisplaced(claim, spec.storage) || asksOtherSize(claim, spec.storage.size);
  const isBegun = ({ content, ordinal }: Volume): boolean => content !== "untouched" || ordinal >= spec.replicas;
  const inTheWay = volumes.filter((volume) => (ofClaims && isUnfit(volume)) || (ofData && isBegun(volume)));
  const unproven = inTheWay.filter((volume) => !isEmpty(volume) && !isGoing(volume));
  if (unproven.length > 0) refuse([unprovenProblem((ofClaims ?? ofData)!, cluster.spec, workload, unproven)]);
  const rights = await volumeRightsProblems(cluster, ["delete"]);
  refuse(inTheWay.length > 0 ? rights : []);
  // A volume may be in a zone that the corrected config excludes.
  const isSpare = (volume: Volume): boolean => rights.length === 0 && isEmpty(volume) && volume.content !== "unformed";
  return volumes.filter((volume) => inTheWay.includes(volume) || isSpare(volume) || isGoing(volume));
}

/** Whether the claim is being deleted: by an interrupted update, or by a person. */
function isGoing({ claim }: Volume): boolean {
  return claim.metadata.deletionTimestamp !== undefined;
}

function unprovenProblem(
  key: string,
  { namespace, name }: EtcdSpec,
  workload: LiveWorkload | undefined,
  volumes: Volume[],
): CodedProblem {
  const claims = namesOf(volumes);
  const commands = [
    // Otherwise the controller would make the same claims again.
    ...(workload ? [`\`kubectl -n ${namespace} scale ${workload.kind.toLowerCase()} ${name} --replicas=0\``] : []),
    `\`kubectl -n ${namespace} delete pvc ${claims.join(" ")}\``,
  ];
  const rule = `this change needs new volumes. The cluster has never been seen running, but nothing proves that PersistentVolumeClaim ${claims.join(", ")} never held a write`;
  const fix = `If you need nothing on them, run ${commands.join(", ")}, and then the update again. Otherwise first start the members with their former addresses, number, volumes and release of etcd`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", key, undefined, rule, fix);
}

/** The warning that a deleted claim leaves a volume behind which no new claim can bind. */
export function staticVolumeWarnings(volumes: Volume[]): string[] {
  const names = volumes.flatMap(({ claim }) => (hasStaticVolume(claim) && claim.spec?.volumeName) || []);
  if (names.length === 0) return [];
  return [
    `the members give up the PersistentVolumes ${names.join(", ")}, which were made in advance. Unless there are others, empty them and make them available again`,
  ];
}
