import {
  dataSource,
  diffSpecs,
  type EtcdSpec,
  isMoved,
  surroundingProblems,
  versionInTag,
  withoutCode,
} from "../../../config";
import { finalStage, TEMPLATE_HASH } from "../../../manifests";
import { lookAt, renderingOf, type UpdateRequest } from "../../action";
import { checkOwnership } from "../../checks";
import { isBeingDeleted, type KubeCluster, refuse } from "../../cluster";
import { isVerified, readClaims, readVolumes, type Volume } from "../../data";
import { type LiveWorkload, tolerate } from "../../ports";
import { readLedger } from "../../requests";
import { hashOf, imageOf } from "../../restarts";
import { discardedVolumes, otherDataKey, otherStorageKey } from "./discarded";
import { findSeeded } from "./seeded";
import type { Attempt } from "./types";

interface Unformed {
  workload: LiveWorkload | undefined;
  /** The value of ETCD_INITIAL_CLUSTER. */
  founders: string;
  volumes: Volume[];
}

/** Finds a failed install that must start over. Throws `Refusal` if it would have to delete a volume that may hold data. */
export async function findAttempt(
  wanted: KubeCluster,
  request: UpdateRequest,
  previous: EtcdSpec | undefined,
): Promise<Attempt | undefined> {
  const { spec } = wanted;
  const seeded = previous && !request.isUnrecorded ? undefined : await findSeeded(wanted, request, spec);
  if (seeded) return seeded;
  if ([spec, previous].some((each) => each && (each.migrate || dataSource(each) !== undefined))) return undefined;
  const moved = previous !== undefined && isMoved(previous, spec);
  const cluster = moved ? wanted.withSpec(previous) : wanted;
  const found = await readUnformed(cluster);
  if (!found) return undefined;
  const { workload, founders, volumes } = found;
  // If the corrected config adds TLS, the first half is a new resource and has no previous spec. That is not an adoption.
  const recorded = previous ?? (request.isUnrecorded === false ? spec : undefined);
  if (workload && checkOwnership(cluster.spec, request, workload, recorded).length > 0) return undefined;
  const ofClaims = workload && otherStorageKey(workload, spec);
  const tried = versionInTag(imageOf(workload)) ?? previous?.version ?? spec.version;
  const ofData = otherDataKey({ ...cluster.spec, version: tried }, founders, spec);
  if (!ofClaims && !ofData && !(await isOutdated(cluster, request, previous, workload))) return undefined;
  refuse(previous ? surroundingProblems(previous, spec).map(withoutCode) : []);
  const discarded = await discardedVolumes(cluster, workload, volumes, { spec, ofClaims, ofData });
  return { cluster, workload, discarded, isReplaced: moved || ofClaims !== undefined };
}

/** Whether there is no sign that the members have ever had a leader. */
export async function isUnformed(cluster: KubeCluster): Promise<boolean> {
  return (await readUnformed(cluster)) !== undefined;
}

/** Whether there is no workload, and no volume on which a member has been seen running. */
export async function isVacant(cluster: KubeCluster): Promise<boolean> {
  const read = async (): Promise<boolean> =>
    !(await cluster.workload()) && !(await readClaims(cluster)).some(({ claim }) => isVerified(claim));
  return (await read().catch(tolerate("forbidden", "not-found"))) ?? false;
}

async function readUnformed(cluster: KubeCluster): Promise<Unformed | undefined> {
  const read = async (): Promise<Unformed | undefined> => {
    const bootstrap = await cluster.platform.members.bootstrap!(cluster.spec);
    const founders = bootstrap?.ETCD_INITIAL_CLUSTER;
    if (bootstrap?.ETCD_INITIAL_CLUSTER_STATE !== "new" || founders === undefined) return undefined;
    const workload = await cluster.workload();
    if (workload && isBeingDeleted(workload)) return undefined;
    const pods = workload ? await cluster.allPods() : [];
    if (pods.some(({ ready }) => ready)) return undefined;
    const volumes = await readVolumes(cluster, pods, workload?.replicas ?? 0);
    if (volumes.some(({ claim, content }) => isVerified(claim) || content === "written")) return undefined;
    if ((await readLedger(cluster, workload)).restoring) return undefined;
    return { workload, founders, volumes };
  };
  // Later checks report the missing permission or the missing workload kind.
  return read().catch(tolerate("forbidden", "not-found"));
}

/** Config keys that affect only how the update runs, not the members. */
const NOT_OF_MEMBERS = /^(rollout\.\w*(Timeout|skipChecks)|protect)/;

/** Whether the config has changed since the attempt. If not, leave the members alone: they may just be slow. */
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
