import { type BackupSpec, restoreJobName } from "../../../config";
import { renderSaveJob, type StoppedVolume } from "../../../manifests";
import { type KubeCluster, lastingProblem } from "../../cluster";
import { isScheduled, ownPods, readJob, removeJob, runJob } from "../snapshot";
import { createClaim } from "./restore-workload";
import type { Saved } from "./target";

/**
 * Saves the database on one of these volumes, which have the same data. A pod cannot mount volumes of two nodes or zones,
 * so if none can be mounted together with the volume for snapshots, the snapshot gets its own PVC.
 */
export async function saveVolume(cluster: KubeCluster, sources: StoppedVolume[], saved: string): Promise<Saved> {
  const backup = cluster.spec.backup!;
  for (const source of sources)
    if (await save(cluster, source, backup, saved, backup.volume !== undefined)) return { saved };
  const savedIn = saved.replace(/\.db$/, "").toLowerCase();
  await createClaim(cluster, savedIn);
  await save(cluster, sources[0]!, { ...backup, volume: { claim: savedIn } }, saved, false);
  return { saved, savedIn };
}

/** Returns false if it `mayGiveUp`, and no node can run the pod. */
async function save(
  cluster: KubeCluster,
  { claim }: StoppedVolume,
  backup: BackupSpec,
  keptAs: string,
  mayGiveUp: boolean,
): Promise<boolean> {
  const name = restoreJobName(cluster.spec);
  const what = "saving the last writes";
  const start = async (): Promise<void> =>
    void (await cluster.ports.kube.apply(renderSaveJob(cluster.spec, { claim, backup, keptAs })));
  await removeJob(cluster, name);
  await cluster.retry(what, start);
  if (mayGiveUp && (await lastingProblem(cluster.ports.clock, () => unschedulable(cluster, name)))) return false;
  await runJob(cluster, { name, id: keptAs, start, what, consequence: "the members keep their volumes" });
  return true;
}

function unschedulable(cluster: KubeCluster, name: string): Promise<true | undefined> {
  return cluster.wait("ETCD_SNAPSHOT_FAILED", `the pod of Job ${name} to be scheduled`, async () => {
    const job = await readJob(cluster, name);
    const [pod] = job ? ownPods(job) : [];
    const verdict = pod && isScheduled(pod);
    return verdict === undefined ? "the scheduler has not seen it yet" : { done: verdict ? undefined : true };
  });
}
