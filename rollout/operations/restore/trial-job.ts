import { randomUUID } from "node:crypto";
import { mostData, restoreJobName } from "../../../config";
import { renderTrialJob, SNAPSHOT_FOR } from "../../../manifests";
import { FatalError, type KubeCluster } from "../../cluster";
import { awaitJob, failureOf, isRunning, lastExit, ownPods, readJob } from "../snapshot";
import type { Trial, TrialTask } from "./site";
import { errorOf, meetTrial, NOT_STARTED, trialClient } from "./trial";

export async function startTrialJob(cluster: KubeCluster, task: TrialTask): Promise<Trial> {
  const { ports, spec } = cluster;
  const [name, id] = [restoreJobName(spec), randomUUID()];
  const client = await trialClient(cluster);
  const look = async (): Promise<{ done: Trial } | string> => {
    const job = await readJob(cluster, name);
    if (!job) await ports.kube.apply(renderTrialJob(spec, { ...task, id, clientCa: client.ca }));
    const pods = job?.metadata.annotations?.[SNAPSHOT_FOR] === id ? await ownPods(cluster, job) : [];
    const exit = lastExit(pods);
    if (exit) throw errorOf(exit, spec);
    const failure = job && failureOf(job);
    if (failure !== undefined) throw new FatalError("ETCD_RESTORE_FAILED", `the test restore has failed: ${failure}`);
    const running = pods.find(isRunning);
    return running ? { done: await meetTrial(cluster, running.metadata.name, client) } : NOT_STARTED;
  };
  return awaitJob(cluster, name, "the test restore", look, mostData(spec));
}
