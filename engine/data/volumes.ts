import { type CodedProblem, chosenFlags, codedProblem, type EtcdSpec, keyName, memberName } from "../../config";
import { finalStage, type KubeObject, peerScheme } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { UNRECORDED_FLAGS } from "../upgrade";
import { readClaim, readClaims } from "./claim";
import { writeClaimMetadata } from "./claim-metadata";

/** The annotations ("marks") on a member's PVC. This one holds the scheme of the peer URLs in the member's data. */
export const PEER_SCHEME = "pulumi-etcd/peer-scheme";
/** Number of members in the member's data. */
const MEMBERS = "pulumi-etcd/members";
/**
 * The uid of the cluster's first workload. A workload that is recreated on the same volumes keeps this value. etcd's
 * own cluster ID is not sufficient: etcd computes it from URLs and token, so two clusters of the same name have the
 * same ID.
 */
const CLUSTER = "pulumi-etcd/cluster";

/** The flags of `KEPT_FLAGS` that the member ran with, as JSON. */
const FLAGS = "pulumi-etcd/flags";
/** A cluster that is recreated on the volumes must not get other defaults for these. */
const KEPT_FLAGS = /^(auto-compaction-(mode|retention)|quota-backend-bytes)$/;

/** When the member whose data is in the volume left the cluster, RFC 3339. No member can use this data again. */
const LEFT = "pulumi-etcd/member-left";

/** Annotates every PVC with a description of its data, in case the cluster is recreated on these volumes. */
export async function markVolumes(cluster: KubeCluster): Promise<void> {
  const { spec } = cluster;
  const uid = await markedUid(cluster);
  const flags = Object.entries(chosenFlags(spec)).filter(([name]) => KEPT_FLAGS.test(name));
  const annotations = {
    [FLAGS]: JSON.stringify(Object.fromEntries(flags)),
    [PEER_SCHEME]: peerScheme(finalStage(spec)),
    [MEMBERS]: String(spec.replicas),
    ...(uid && { [CLUSTER]: uid }),
  };
  await Promise.all(
    Array.from({ length: spec.replicas }, (_, ordinal) => writeClaimMetadata(cluster, ordinal, annotations)),
  );
}

/** Annotates the PVC of a member that has left. This replaces the other marks, which describe a current member. */
export async function markLeft(cluster: KubeCluster, ordinal: number): Promise<void> {
  // An apply would create the PVC if it were missing.
  if (!(await readClaim(cluster, ordinal))) return;
  await writeClaimMetadata(cluster, ordinal, { [LEFT]: new Date(cluster.ports.clock.now()).toISOString() });
}

export function hasLeft(claim: KubeObject): boolean {
  return claim.metadata.annotations?.[LEFT] !== undefined;
}

/**
 * Reports a problem if new members would get volumes with the data of removed members. `from`: the ordinal of the first
 * new member. `pods`: the number of pods that the workload runs.
 */
export async function usedVolumes(cluster: KubeCluster, from: number, pods: number): Promise<CodedProblem[]> {
  const { spec } = cluster;
  const isUsed = ({ scheme, left }: VolumeRecord) => left || scheme !== undefined;
  const claims = (await readMarks(cluster)).filter(({ ordinal }) => ordinal >= from && ordinal < spec.replicas);
  const problem = ofPreviousMembers(spec, claims.filter(isUsed), pods);
  return problem ? [problem] : [];
}

/**
 * Keeps the uid of the existing marks, so that an update killed while writing them cannot leave two different uids. If
 * the marks differ or are missing, returns the uid of the current workload, which has been verified.
 */
async function markedUid(cluster: KubeCluster): Promise<string | undefined> {
  const [claims, workload] = await Promise.all([readMarks(cluster), cluster.workload()]);
  const known = new Set(claims.flatMap((claim) => (claim.ordinal < cluster.spec.replicas && claim.cluster) || []));
  return known.size === 1 ? [...known][0] : workload?.uid;
}

/** Whether a cluster has run on these volumes. Its members must not form a new cluster if they lose their volumes. */
export async function holdsCluster(cluster: KubeCluster): Promise<boolean> {
  const claims = await readMarks(cluster);
  return claims.some(({ scheme, ordinal }) => scheme !== undefined && ordinal < cluster.spec.replicas);
}

/** The retention and the quota with which a previous cluster ran on these volumes; undefined if none did. */
export async function markedFlags(cluster: KubeCluster): Promise<Record<string, string> | undefined> {
  const marks = (await readClaims(cluster)).map(({ claim }) => claim.metadata.annotations ?? {});
  const ofMember = marks.find((each) => PEER_SCHEME in each);
  return ofMember && JSON.parse(ofMember[FLAGS] ?? UNRECORDED_FLAGS);
}

/** Whether an update has seen a member run on this PVC. */
export function isVerified({ metadata: { annotations = {} } }: KubeObject): boolean {
  return PEER_SCHEME in annotations || LEFT in annotations;
}

interface VolumeRecord {
  ordinal: number;
  name: string;
  scheme: string | undefined;
  members: number | undefined;
  cluster: string | undefined;
  /** Whether the member has left the cluster. */
  left: boolean;
}

/**
 * The volumes of an earlier cluster contain its member list. With a different scheme or size, with volumes from two
 * clusters, or with less than a majority of the volumes, the new cluster never gets a quorum, or forms without the data.
 * A missing mark is not a problem.
 */
export async function checkVolumes(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { spec } = cluster;
  const all = await readMarks(cluster);
  const claims = all.filter(({ left }) => !left);
  const previous = all.filter(({ left, ordinal }) => left && ordinal < spec.replicas);
  const problem =
    otherScheme(spec, claims) ??
    otherSize(spec, all) ??
    otherCluster(spec, claims) ??
    lostMajority(spec, claims) ??
    ofPreviousMembers(spec, previous, 0);
  return problem ? [problem] : [];
}

async function readMarks(cluster: KubeCluster): Promise<VolumeRecord[]> {
  return (await readClaims(cluster)).map(({ claim, ordinal }) => claimOf(claim, ordinal));
}

function claimOf({ metadata: { name, annotations } }: KubeObject, ordinal: number): VolumeRecord {
  const members = Number(annotations?.[MEMBERS]);
  return {
    ordinal,
    name,
    scheme: annotations?.[PEER_SCHEME],
    members: Number.isInteger(members) && members > 0 ? members : undefined,
    cluster: annotations?.[CLUSTER],
    left: annotations?.[LEFT] !== undefined,
  };
}

const STILL_THERE = "the volumes of a previous cluster are still there";

function named({ namespace }: EtcdSpec, claims: VolumeRecord[]): string {
  return `PersistentVolumeClaim ${claims.map(({ name }) => `${namespace}/${name}`).join(", ")}`;
}

function otherScheme(spec: EtcdSpec, claims: VolumeRecord[]): CodedProblem | undefined {
  const wanted = peerScheme(finalStage(spec));
  const other = claims.find(({ scheme, ordinal }) => ordinal < spec.replicas && scheme && scheme !== wanted);
  if (!other) return undefined;
  const rule = `${STILL_THERE} (${named(spec, [other])}), and their members know each other by ${other.scheme} URLs: with ${wanted} they would never find each other`;
  const fix = `Start the cluster ${other.scheme === "https" ? "with TLS as before" : "without TLS"} and change that once it is running, or delete the PersistentVolumeClaims and all data with them`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", "tls", spec.tls ? "set" : "absent", rule, fix);
}

/**
 * The number of replicas needed to start every member on these volumes. The marks differ if the workload was deleted
 * while members were joining or leaving.
 */
function sizeOf(all: VolumeRecord[]): number {
  const claims = all.filter(({ left }) => !left);
  const least = Math.max(...claims.map(({ ordinal }) => ordinal)) + 1;
  const gone = all.flatMap(({ ordinal }) => (ordinal >= least ? [ordinal] : []));
  return Math.min(Math.max(least, ...claims.map(({ members = 0 }) => members)), ...gone);
}

function otherSize(spec: EtcdSpec, all: VolumeRecord[]): CodedProblem | undefined {
  const { replicas } = spec;
  const claims = all.filter(({ left }) => !left);
  const isNoted = claims.some(({ members }) => members !== undefined);
  const was = sizeOf(all);
  if (isNoted ? was === replicas : was <= replicas) return undefined;
  const others = isNoted ? claims : claims.filter(({ ordinal }) => ordinal >= replicas);
  const size = isNoted ? `${was} member${was === 1 ? "" : "s"}` : `${was} members or more`;
  const rule = `${STILL_THERE} (${named(spec, others)}), of ${size}: members without data would form a second cluster, or members with data would wait for members that do not exist`;
  const fix = `Set ${keyName("replicas")} to ${was}, or delete the PersistentVolumeClaims and all data with them`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", "replicas", replicas, rule, fix);
}

function otherCluster(spec: EtcdSpec, claims: VolumeRecord[]): CodedProblem | undefined {
  const marked = claims.filter(({ cluster }) => cluster !== undefined);
  const [first] = marked;
  const others = marked.filter(({ cluster }) => cluster !== first?.cluster);
  if (!first || others.length === 0) return undefined;
  const rule = `the volumes are from different clusters: ${named(spec, others)} and ${first.name} do not belong together. Their members would form two clusters, or none`;
  const fix =
    "Restore the PersistentVolumeClaims of one cluster, or delete those of the cluster that you do not need, and its data with them";
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", "name", spec.name, rule, fix);
}

/** The members without data would not start, and the others would have no quorum. */
function lostMajority(spec: EtcdSpec, claims: VolumeRecord[]): CodedProblem | undefined {
  const { replicas } = spec;
  const marked = claims.some(({ members }) => members !== undefined);
  if (!marked || claims.length > replicas / 2) return undefined;
  const rule = `of the ${replicas} volumes of a previous cluster, only ${claims.length} ${claims.length === 1 ? "exists" : "exist"} (${named(spec, claims)}): the members without data would be a majority, and do not start`;
  const fix =
    "Restore the missing PersistentVolumeClaims. If they are lost for good, docs/recovery.md (Most of the volumes are lost) starts the cluster from the remaining data";
  return codedProblem("ETCD_DATA_LOST", "replicas", replicas, rule, fix);
}

/** etcd does not start a new member on another member's data. */
function ofPreviousMembers(spec: EtcdSpec, claims: VolumeRecord[], pods: number): CodedProblem | undefined {
  if (claims.length === 0) return undefined;
  const remove = (what: string) => `\`kubectl -n ${spec.namespace} delete ${what}\``;
  // Kubernetes deletes a PVC only once no pod uses it.
  const users = claims.filter(({ ordinal }) => ordinal < pods).map(({ ordinal }) => memberName(spec, ordinal));
  const commands = [
    remove(`pvc ${claims.map(({ name }) => name).join(" ")}${users.length > 0 ? " --wait=false" : ""}`),
    ...(users.length > 0 ? [remove(`pod ${users.join(" ")}`)] : []),
  ];
  const rule = `${named(spec, claims)} ${claims.length === 1 ? "has" : "have"} the data of members that have left the cluster, and a new member cannot start with it`;
  const fix = `If you do not need this data any more, delete it (${commands.join(", then ")})`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", "replicas", spec.replicas, rule, fix);
}
