import {
  backupJobName,
  bootstrapName,
  type CodedProblem,
  codedProblem,
  issuedRecordName,
  keyName,
  restoreJobName,
  revocationsName,
} from "../../config";
import {
  type Bootstrap,
  closedBootstrap,
  clusterLabels,
  finalStage,
  joiningBootstrap,
  openBootstrap,
  type PlaneStage,
  renderBootstrap,
} from "../../manifests";
import {
  type Cluster,
  contains,
  isBeingDeleted,
  isOnKubernetes,
  type KubeCluster,
  leaseName,
  ordinalOf,
} from "../cluster";
import { type Member, tolerate } from "../ports";
import { holdsCluster } from "./volumes";

/**
 * The bootstrap settings for a member without data are in a ConfigMap, which every member reads when it starts. The
 * ConfigMap is "open" until the cluster has formed, and "closed" afterwards. While it is closed, a member without data
 * exits and says why: it can neither form a new cluster nor rejoin as its old self with an empty log. See docs/adr/0012.
 * Each host has its own settings: see engine/hosts.
 */

async function read({ ports, spec }: KubeCluster): Promise<Partial<Bootstrap> | undefined> {
  return ports.kube.configMapData(spec.namespace, bootstrapName(spec));
}

async function write({ ports, spec }: KubeCluster, data: Bootstrap): Promise<void> {
  await ports.kube.apply(renderBootstrap(spec, data));
}

function same(live: Partial<Bootstrap> | undefined, wanted: Bootstrap): boolean {
  return (
    live?.ETCD_INITIAL_CLUSTER === wanted.ETCD_INITIAL_CLUSTER &&
    live.ETCD_INITIAL_CLUSTER_STATE === wanted.ETCD_INITIAL_CLUSTER_STATE
  );
}

/**
 * Runs before the workload is created. Opens the ConfigMap, unless the cluster already exists. `isKnown`: whether the
 * cluster is in the stack's state.
 */
export async function beginBootstrap(cluster: KubeCluster, isKnown = false): Promise<void> {
  const { spec } = cluster;
  // Keep the settings of a deleted workload, because they show which member was still joining.
  if (await holdsCluster(cluster)) await keepClosed(cluster);
  else if (!isKnown || !isForNewMember(await read(cluster)))
    await write(cluster, openBootstrap(spec, finalStage(spec).peer));
}

/** Reports a problem if a cluster in the stack's state has lost its workload and all its data, and would start empty. */
export async function lostClusterProblems(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { spec } = cluster;
  if (!isForNewMember(await read(cluster)) || (await holdsCluster(cluster))) return [];
  const rule = `this cluster has run, but its ${spec.workload.kind} and the volumes with its data are gone`;
  const fix = `Restore the PersistentVolumeClaims, or restore a snapshot (${keyName("backup.restore")}). To start an empty cluster: \`kubectl -n ${spec.namespace} delete configmap ${bootstrapName(spec)}\``;
  return [codedProblem("ETCD_DATA_LOST", "name", spec.name, rule, fix)];
}

/**
 * Runs before members are restarted, and before the engine waits for them. Settings that somebody wrote to replace a
 * member are kept until that member has started. Then the ConfigMap is closed, because those settings would also admit
 * other members without data. `peer`: the stage on which members currently start.
 */
export async function guardBootstrap(cluster: Cluster, peer: PlaneStage): Promise<void> {
  if (!isOnKubernetes(cluster)) return;
  const { spec } = cluster;
  const live = await read(cluster);
  const closed = closedBootstrap(spec);
  if (same(live, closed)) return;
  const started = await cluster.despiteOutage(() => haveAllStarted(cluster));
  if (!started && isForNewMember(live)) return;
  const exists = started || (await holdsCluster(cluster)) || (!live && (await mayHaveData(cluster)));
  const wanted = exists ? closed : openBootstrap(spec, peer);
  if (!same(live, wanted)) await write(cluster, wanted);
}

/** Members that do not answer may still have data. A member whose process runs always has some. */
async function mayHaveData(cluster: KubeCluster): Promise<boolean> {
  const pods = (await cluster.pods()).filter(({ terminating }) => !terminating);
  const answers = await Promise.all(pods.map((pod) => cluster.identity(pod).catch(tolerate("no-answer"))));
  return pods.some(({ ready }) => ready) || answers.some((id) => id !== undefined);
}

/**
 * Whether every member has published its client URLs. A member does so when it has joined the cluster for the first
 * time. Undefined if none answers.
 */
async function haveAllStarted(cluster: KubeCluster): Promise<boolean | undefined> {
  const members = await cluster.members(await cluster.pods()).catch(tolerate("no-answer"));
  if (!members) return undefined;
  const isLast = (member: Member) => ordinalOf(cluster.spec, member) === cluster.spec.replicas - 1;
  // Closing the settings while a member is joining would leave it a learner forever.
  if (members.some((member) => member.isLearner && isLast(member))) return false;
  const started = members.filter(({ clientUrls }) => clientUrls.length > 0);
  return started.length >= cluster.spec.replicas && started.length === members.length;
}

function isForNewMember(live: Partial<Bootstrap> | undefined): boolean {
  return live?.ETCD_INITIAL_CLUSTER !== undefined && live.ETCD_INITIAL_CLUSTER_STATE === "existing";
}

/** Like `guardBootstrap`, for a cluster that is known to exist. */
export async function keepClosed(cluster: Cluster): Promise<void> {
  if (isOnKubernetes(cluster) && !isForNewMember(await read(cluster)))
    await write(cluster, closedBootstrap(cluster.spec));
}

/** The settings, from a caller that has just read them. */
export interface SeenBootstrap {
  bootstrap: Partial<Bootstrap> | undefined;
}

/**
 * Lets one new member join, but no other member without data. `members`: the member list, including the new member.
 * Returns whether the settings changed.
 */
export async function admitMember(
  cluster: KubeCluster,
  ordinal: number,
  { members, bootstrap }: SeenBootstrap & { members: Member[] },
): Promise<boolean> {
  const wanted = joiningBootstrap(cluster.spec, ordinal, members);
  if (same(bootstrap, wanted)) return false;
  await write(cluster, wanted);
  return true;
}

/** Forbids members without data to start or join. Called once every member has been seen running. */
export async function closeBootstrap(cluster: KubeCluster, seen?: SeenBootstrap): Promise<void> {
  const closed = closedBootstrap(cluster.spec);
  if (!same(seen ? seen.bootstrap : await read(cluster), closed)) await write(cluster, closed);
}

/** Lines that say why a running cluster is not protected from members without data; empty if it is. */
export async function bootstrapDrift(cluster: KubeCluster): Promise<string[]> {
  const { spec } = cluster;
  const live = await read(cluster);
  if (same(live, closedBootstrap(spec))) return [];
  const name = `ConfigMap ${spec.namespace}/${bootstrapName(spec)}`;
  return [
    live === undefined
      ? `${name} is missing: no member can start without it`
      : `${name} lets a member without data start or join a cluster: the update forbids both once every member is verified`,
  ];
}

/**
 * Deletes the ConfigMap and the Lease of a deleted cluster. Both are kept while the workload exists (Pulumi may only be
 * replacing the Rollout resource), because members cannot start without the ConfigMap, and another update may hold the
 * Lease.
 */
export async function forgetCluster(cluster: KubeCluster): Promise<void> {
  const { ports, spec } = cluster;
  const workload = await cluster.workload();
  if (workload && !isBeingDeleted(workload)) return;
  await ports.kube.delete("v1", "ConfigMap", spec.namespace, bootstrapName(spec));
  await ports.kube.delete("coordination.k8s.io/v1", "Lease", spec.namespace, leaseName(spec));
  await forgetCertificates(cluster);
  if (spec.backup || spec.rollout.recover !== undefined) await deleteJobs(cluster);
}

/** Revocations outlive the cluster, for one that is created again with the same CA. */
async function forgetCertificates(cluster: KubeCluster): Promise<void> {
  const { ports, spec } = cluster;
  const names = [issuedRecordName(spec), revocationsName(spec)];
  const [record, list] = await Promise.all(names.map((name) => cluster.get("v1", "ConfigMap", name)));
  if (!list && contains(record?.metadata.labels, clusterLabels(spec)))
    await ports.kube.delete("v1", "ConfigMap", spec.namespace, issuedRecordName(spec));
}

/** The pods of an update's Jobs would hold their volumes for hours. A user who may not delete Jobs has not created any. */
async function deleteJobs({ ports: { kube }, spec }: KubeCluster): Promise<void> {
  const { namespace } = spec;
  if ((await kube.missingPermissions([{ group: "batch", resource: "jobs", verb: "delete", namespace }])).length > 0)
    return;
  for (const name of [backupJobName(spec), restoreJobName(spec)]) await kube.delete("batch/v1", "Job", namespace, name);
}
