import {
  type CodedProblem,
  dataSource,
  diffSpecs,
  type EtcdSpec,
  isMoved,
  minorOf,
  surroundingProblems,
  versionInTag,
  withoutCode,
} from "../../../config";
import { finalStage, openBootstrap, TEMPLATE_HASH } from "../../../manifests";
import { lookAt, renderingOf, type UpdateRequest } from "../../action";
import { checkOwnership, volumeRightsProblems } from "../../checks";
import { isBeingDeleted, type KubeCluster, refuse, templateStorage } from "../../cluster";
import { asksOtherSize, hasStaticVolume, isMisplaced, isVerified } from "../../data";
import { type LiveWorkload, tolerate } from "../../ports";
import { readLedger } from "../../requests";
import { hashOf, imageOf } from "../../restarts";
import { isEmpty, namesOf, readVolumes, type Volume } from "./evidence";

/** What is left of a cluster that has never formed, if the config asks for something else now. See docs/adr/0030. */
export interface Attempt {
  /** With the name and namespace that it had. */
  cluster: KubeCluster;
  workload?: LiveWorkload | undefined;
  /** The claims that are made again. */
  discarded: Volume[];
  /** Whether the workload differs in what Kubernetes cannot change, so that Pulumi must replace it. */
  isReplaced: boolean;
}

interface Unformed {
  workload: LiveWorkload | undefined;
  /** The value of ETCD_INITIAL_CLUSTER; absent after a destroy. */
  founders: string | undefined;
  volumes: Volume[];
}

/** Throws `Refusal` if a volume is in the way, and may have data. */
export async function findAttempt(
  wanted: KubeCluster,
  request: UpdateRequest,
  previous: EtcdSpec | undefined,
): Promise<Attempt | undefined> {
  const { spec } = wanted;
  // Their data comes from elsewhere, and they have their own way back.
  if ([spec, previous].some((each) => each && (each.migrate || dataSource(each) !== undefined))) return undefined;
  const moved = previous !== undefined && isMoved(previous, spec);
  const cluster = moved ? wanted.withSpec(previous) : wanted;
  const found = await readUnformed(cluster);
  if (!found) return undefined;
  const { workload, founders, volumes } = found;
  if (founders === undefined) return previous ? undefined : afterDestroy(cluster, volumes);
  if (workload && checkOwnership(cluster.spec, request, workload, previous).length > 0) return undefined;
  const hasOtherClaims = workload !== undefined && !isSameStorage(templateStorage(workload), spec.storage);
  const hasOtherMembers = moved || founders !== openBootstrap(spec, finalStage(spec).peer).ETCD_INITIAL_CLUSTER;
  if (!hasOtherClaims && !hasOtherMembers && !(await isOutdated(cluster, request, previous, workload)))
    return undefined;
  refuse(previous ? surroundingProblems(previous, spec).map(withoutCode) : []);

  const tried = versionInTag(imageOf(workload)) ?? previous?.version ?? spec.version;
  const hasOtherData = hasOtherMembers || minorOf(tried) !== minorOf(spec.version);
  const isUnfit = ({ claim }: Volume): boolean =>
    (hasOtherClaims && templateStorage(workload)?.className !== spec.storage.className) ||
    isMisplaced(claim, spec.storage) ||
    asksOtherSize(claim, spec.storage.size);
  const inTheWay = volumes.filter(
    (volume) =>
      (hasOtherClaims && isUnfit(volume)) ||
      (hasOtherData && (volume.content !== "untouched" || volume.ordinal >= spec.replicas)),
  );
  refuse(
    unprovenProblems(
      previous ? changedKey(previous, spec) : undefined,
      cluster,
      workload,
      inTheWay.filter((volume) => !isEmpty(volume) && !isGoing(volume)),
    ),
  );
  const rights = await volumeRightsProblems(cluster, ["delete"]);
  refuse(inTheWay.length > 0 ? rights : []);
  // A volume may be in a zone that the corrected config excludes.
  const isSpare = (volume: Volume): boolean => rights.length === 0 && isEmpty(volume) && volume.content !== "unformed";
  const discarded = volumes.filter((volume) => inTheWay.includes(volume) || isSpare(volume) || isGoing(volume));
  return { cluster, workload, discarded, isReplaced: moved || hasOtherClaims };
}

/** Whether nothing shows that the members have ever had a leader. */
export async function isUnformed(cluster: KubeCluster): Promise<boolean> {
  return (await readUnformed(cluster))?.founders !== undefined;
}

async function readUnformed(cluster: KubeCluster): Promise<Unformed | undefined> {
  const read = async (): Promise<Unformed | undefined> => {
    const bootstrap = await cluster.platform.members.bootstrap!(cluster.spec);
    if (bootstrap && bootstrap.ETCD_INITIAL_CLUSTER_STATE !== "new") return undefined;
    const workload = await cluster.workload();
    if (workload && (!bootstrap || isBeingDeleted(workload))) return undefined;
    const pods = workload ? await cluster.allPods() : [];
    if (pods.some(({ ready }) => ready)) return undefined;
    const volumes = await readVolumes(cluster, pods, workload?.replicas ?? 0);
    if (volumes.some(({ claim, content }) => isVerified(claim) || content === "written")) return undefined;
    if (bootstrap && (await readLedger(cluster, workload)).restoring) return undefined;
    return { workload, founders: bootstrap?.ETCD_INITIAL_CLUSTER, volumes };
  };
  // The checks that follow name the missing permission, or kind of workload.
  return read().catch(tolerate("forbidden", "not-found"));
}

/** Claims that somebody has prepared lack the labels of the controller. */
async function afterDestroy(cluster: KubeCluster, volumes: Volume[]): Promise<Attempt | undefined> {
  const discarded = volumes.filter(
    ({ claim, content }) =>
      content === "no-volume" && claim.metadata.labels?.["app.kubernetes.io/instance"] === cluster.spec.name,
  );
  if (discarded.length === 0) return undefined;
  const rights = await volumeRightsProblems(cluster, ["delete"]);
  refuse(discarded.some(({ claim }) => isMisplaced(claim, cluster.spec.storage)) ? rights : []);
  return rights.length > 0 ? undefined : { cluster, discarded, isReplaced: false };
}

function isSameStorage(tried: EtcdSpec["storage"] | undefined, wanted: EtcdSpec["storage"]): boolean {
  const claim = { spec: { resources: { requests: { ...(tried && { storage: tried.size }) } } } };
  return tried?.className === wanted.className && !asksOtherSize(claim, wanted.size);
}

/** Keys that only say how the update runs. */
const NOT_OF_MEMBERS = /^(rollout\.\w*(Timeout|skipChecks)|protect)/;

/** An unchanged config leaves the members alone: they may only be slow. */
async function isOutdated(
  cluster: KubeCluster,
  request: UpdateRequest,
  previous: EtcdSpec | undefined,
  workload: LiveWorkload | undefined,
): Promise<boolean> {
  const { spec } = cluster;
  if (previous && diffSpecs(previous, spec).some(({ path }) => !NOT_OF_MEMBERS.test(path))) return true;
  if (!workload) return false;
  if (workload.replicas !== spec.replicas) return true;
  const hash = hashOf(renderingOf(request, await lookAt(cluster, request, previous)), finalStage(spec));
  return workload.templateAnnotations[TEMPLATE_HASH] !== hash;
}

/** Whether the claim is being deleted: by an interrupted update, or by a person. */
function isGoing({ claim }: Volume): boolean {
  return claim.metadata.deletionTimestamp !== undefined;
}

/** Keys that are part of what a volume is or holds. */
const OF_VOLUMES = /^(storage\.size|storage\.class|clusterDomain|replicas|version|name$|namespace|workload)/;

function changedKey(previous: EtcdSpec, spec: EtcdSpec): string | undefined {
  if (!previous.tls !== !spec.tls) return "tls";
  return diffSpecs(previous, spec).flatMap(({ path }) => OF_VOLUMES.exec(path)?.[0] ?? [])[0];
}

function unprovenProblems(
  key: string | undefined,
  { spec: { namespace, name } }: KubeCluster,
  workload: LiveWorkload | undefined,
  volumes: Volume[],
): CodedProblem[] {
  if (volumes.length === 0) return [];
  const claims = namesOf(volumes);
  // Otherwise the controller would make the same claims again.
  const stop = workload && `\`kubectl -n ${namespace} scale ${workload.kind.toLowerCase()} ${name} --replicas=0\`, `;
  const commands = `${stop ?? ""}\`kubectl -n ${namespace} delete pvc ${claims.join(" ")}\``;
  return [
    {
      code: "ETCD_OLD_VOLUMES_FOUND",
      path: `etcd:${key ?? "storage"}`,
      rule: `this change needs new volumes. The cluster has never been seen running, but nothing proves that PersistentVolumeClaim ${claims.join(", ")} never held a write`,
      fix: `If you need nothing on them, run ${commands}, and then the update again. Otherwise first start the members with their former addresses, number, volumes and release of etcd`,
    },
  ];
}

/** The warning that a deleted claim leaves a volume behind which no new claim can bind. */
export function staticVolumeWarnings(volumes: Volume[]): string[] {
  const names = volumes.flatMap(({ claim }) => (hasStaticVolume(claim) && claim.spec?.volumeName) || []);
  if (names.length === 0) return [];
  return [
    `the members give up the PersistentVolumes ${names.join(", ")}, which were made in advance. Unless there are others, empty them and make them available again`,
  ];
}
