import { volumeRightsProblems } from "../../checks";
import { Cluster, type KubeCluster, overdue, withLease } from "../../cluster";
import { isUnbound, isVerified, readClaims } from "../../data";
import { CACHED_MS } from "../../members";
import { displayText } from "../../plan";
import type { LivePod } from "../../ports";
import { isStuck, restartUnready } from "../../restarts";
import { staticVolumeWarnings } from "./discarded";
import { createdAt, isEmpty, isFilled, namesOf, readVolumes, type Volume } from "./evidence";
import { deleteClaims, discardSteps } from "./start-over";

/*
 * `pulumi destroy` keeps the volumes of a cluster that has never formed. They name the members of that attempt, who may never find
 * each other. Only an etcd that runs on them can prove that they have no data, so this follows the creation of the workload.
 */

/** What the preview of a new cluster says of such volumes. */
export async function leftVolumeNotes(cluster: KubeCluster): Promise<string[]> {
  const left = (await readClaims(cluster)).filter(({ claim }) => isFilled(claim) || !isUnbound(claim));
  if (left.length === 0 || left.some(({ claim }) => isVerified(claim))) return [];
  return [
    `the members start on PersistentVolumeClaim ${namesOf(left).join(", ")}. If they do not find each other, and show that these never held a write, the update makes them again`,
  ];
}

/** Returns as soon as a member is ready or fails, and otherwise when the volumes that held them back are deleted. */
export async function renewLeftVolumes(cluster: KubeCluster, holder: string | undefined): Promise<void> {
  const { ports, spec } = cluster;
  const left = await cluster.retry("the volumes to be read", () => readLeft(cluster, []));
  if (left.length === 0 || left.some(({ claim }) => isVerified(claim))) return;
  let since: number | undefined;
  const look = async (): Promise<{ done: boolean } | string> => {
    const pods = await cluster.pods();
    if (pods.some((pod) => pod.ready || (isStuck(pod) && pod.failure?.repeats))) return { done: false };
    since =
      pods.filter(({ running }) => running).length < spec.replicas ? undefined : (since ?? ports.clock.monotonic());
    return since !== undefined && ports.clock.monotonic() - since > CACHED_MS ? { done: true } : "none is ready";
  };
  const deadlineMs = spec.rollout.stepTimeoutSeconds * 1000 + CACHED_MS;
  const waited = cluster.wait("ETCD_MEMBER_NOT_READY", "the members to find each other", look, { deadlineMs });
  if ((await waited.catch(overdue)) !== true || (await volumeRightsProblems(cluster, ["delete"])).length > 0) return;
  await withLease(ports, spec, holder, (guarded) => discard(new Cluster(guarded, spec)));
}

async function discard(cluster: KubeCluster): Promise<void> {
  const pods = await cluster.pods();
  // Members on new volumes have begun with the same list as the next ones will.
  const left = await readLeft(cluster, pods);
  if (pods.some(({ ready }) => ready) || !left.every(isEmpty)) return;
  for (const step of discardSteps(left)) cluster.ports.report.warn?.(`the update will ${displayText(step)}`);
  for (const line of staticVolumeWarnings(left)) cluster.ports.report.warn?.(line);
  await deleteClaims(cluster, left);
  for (const pod of pods.filter(({ ordinal }) => left.some((volume) => volume.ordinal === ordinal)))
    await cluster.retry(`${pod.name} to restart`, () => restartUnready(cluster, pod));
}

/** The members' volumes that are older than the workload. */
export async function readLeft(cluster: KubeCluster, pods: LivePod[]): Promise<Volume[]> {
  const { replicas } = cluster.spec;
  const [workload, volumes] = await Promise.all([cluster.workload(), readVolumes(cluster, pods, replicas)]);
  return volumes.filter(
    ({ claim, ordinal }) => workload && ordinal < replicas && createdAt(claim) < createdAt(workload.object),
  );
}
