import {
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  keyName,
  memberName,
  minorOf,
  minorsBetween,
  versionInTag,
} from "../../config";
import { permissionProblems } from "../checks";
import { type Cluster, isOnKubernetes, type Observation } from "../cluster";
import { claimName, hasNoData, lostMember, PEER_SCHEME, readClaim, withAdvice } from "../data";
import { NO_SPACE } from "../members";
import { type LivePod, type PublicStatus, type RbacPermission, tolerate } from "../ports";
import { hasImage, imageOf, isDown } from "../restarts";

/** The permission that only a repair needs: while members reject each other, a PodDisruptionBudget allows no eviction. */
export function repairPermissions({ namespace }: Pick<EtcdSpec, "namespace">): RbacPermission[] {
  return [{ group: "", resource: "pods", verb: "delete", namespace }];
}

/**
 * Problems that rule out a repair: signs of a cause other than missing trust, and doubts that the members' data is on
 * their volumes. Without a quorum, restarting members that keep their data loses nothing, but members without data
 * could form a new cluster.
 */
export async function repairProblems(observation: Observation): Promise<CodedProblem[]> {
  const { cluster } = observation;
  const { spec } = cluster;
  const permissions = await permissionProblems(cluster.platform, spec.namespace, repairPermissions(spec));
  if (permissions.length > 0) return permissions;
  const signs = await memberSigns(observation);
  if (signs.length === 0) return [];
  const rule = `members do not trust each other's certificates, but are not restarted with the missing CAs, because there is another problem: ${signs.join("; ")}`;
  const fix = "Fix that first, then run the update again";
  return [codedProblem("ETCD_TRUST_BROKEN", "name", spec.name, rule, fix)];
}

async function memberSigns(observation: Observation): Promise<string[]> {
  const { cluster, pods } = observation;
  const { spec } = cluster;
  // A single member without data is replaced manually after the repair. etcd allows that only once the other members
  // trust each other.
  const lost = lostMember(pods, spec.replicas);
  const ordinals = Array.from({ length: spec.replicas }, (_, ordinal) => ordinal);
  const kept = ordinals.filter((ordinal) => memberName(spec, ordinal) !== lost);
  const claims = await Promise.all(kept.map((ordinal) => claimSign(cluster, ordinal)));
  const found = await Promise.all(
    pods
      .filter(({ name }) => name !== lost)
      .map(async (pod) => ({ pod, publicStatus: await cluster.publicStatus(pod).catch(tolerate("no-answer")) })),
  );
  const releases = found.flatMap(({ publicStatus }) =>
    publicStatus?.version === undefined ? [] : [minorOf(publicStatus.version)],
  );
  // The template gets a new release only after the steps that prepare the cluster for it.
  const prepared = releases.includes(minorOf(spec.version)) || hasImage(observation, spec.image);
  const signs = found.map(({ pod, publicStatus }) => podSigns(observation, pod, publicStatus, prepared));
  return [...claims.flat(), ...new Set(signs.flat())];
}

/** Why a member's volume may not be the one that it used before; empty if it is. */
export async function claimSign(cluster: Cluster, ordinal: number): Promise<string[]> {
  if (!isOnKubernetes(cluster)) return [];
  const { spec } = cluster;
  const name = claimName(spec, ordinal);
  const claim = await readClaim(cluster, ordinal);
  const label = `PersistentVolumeClaim ${spec.namespace}/${name}`;
  if (!claim) return [`${label} is gone`];
  if (claim.metadata.deletionTimestamp) return [`${label} is being deleted, and its volume is deleted with the pod`];
  if (claim.metadata.annotations?.[PEER_SCHEME] !== undefined) return [];
  return [`${label} does not have the mark that an update sets when its member serves: it may have been recreated`];
}

/**
 * `prepared` says whether the cluster was prepared for the spec's release. After an interrupted version change, members
 * run an adjacent release, and may start on the spec's.
 */
function podSigns(
  observation: Observation,
  pod: LivePod,
  found: PublicStatus | undefined,
  prepared: boolean,
): string[] {
  if (hasNoData(pod)) return [`${pod.name}: ${withAdvice(observation.cluster, pod)}`];
  if (!found) return foreignSigns(observation, pod);
  const { version: wanted } = observation.cluster.spec;
  return [
    // NOSPACE does not put the data in doubt, and nobody can clear it while members reject each other.
    ...(found.alarm && found.alarm !== NO_SPACE ? [`the ${found.alarm} alarm is raised`] : []),
    // A version change queries the members' versions before every restart, but right now they accept no client.
    ...(found.version !== undefined &&
    Math.abs(minorsBetween(minorOf(found.version), minorOf(wanted))) > (prepared ? 1 : 0)
      ? [`${pod.name} runs etcd ${found.version} instead of ${wanted}: set ${keyName("version")} back for this update`]
      : []),
  ];
}

/** If a member is not running and its template has a different image, the cause may be the image and not missing trust. */
function foreignSigns(observation: Observation, pod: LivePod): string[] {
  const { workload, cluster } = observation;
  const image = imageOf(workload);
  if (image === undefined || hasImage(observation, cluster.spec.image) || pod.ready) return [];
  if (pod.revision !== workload?.updateRevision) return [];
  // The repair gives it the config's image, which is safe unless another release of etcd has run on the data.
  const tagged = versionInTag(image);
  const isSameRelease = tagged !== undefined && minorOf(tagged) === minorOf(cluster.spec.version);
  if (isDown(pod) && (isSameRelease || pod.failure?.kind === "image")) return [];
  return [
    `${pod.name} does not run, with the image ${image} instead of ${cluster.spec.image}: restore the image in the template`,
  ];
}
