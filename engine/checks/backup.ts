import { keyName } from "../../config";
import { oldestBackupSeconds } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { tolerate } from "../ports";

interface CronJobStatus {
  lastSuccessfulTime?: string;
}

/** When the last good snapshot was taken, RFC 3339; undefined if there is none, or if the user may not read it. */
export async function lastBackup(cluster: KubeCluster): Promise<string | undefined> {
  return (await readCronJob(cluster).catch(tolerate("forbidden", "not-found")))?.last;
}

/** A warning if the last good snapshot is older than the schedule allows: snapshots fail, or are not taken. */
export async function backupNote(cluster: KubeCluster): Promise<string | undefined> {
  const { ports, spec } = cluster;
  const found = await readCronJob(cluster).catch(tolerate("forbidden", "not-found"));
  if (!spec.backup || !found) return undefined;
  const { last, created } = found;
  const age = (ports.clock.now() - Date.parse(last ?? created)) / 1000;
  const limit = oldestBackupSeconds(spec.backup);
  if (!(age > limit)) return undefined;
  const what = last
    ? `the last good snapshot is ${hours(age)} old (${last})`
    : `no snapshot has succeeded since ${created}, ${hours(age)} ago`;
  return `${what}, but with ${keyName("backup.schedule")} = ${JSON.stringify(spec.backup.schedule)} it should not be older than ${hours(limit)}. \`kubectl -n ${spec.namespace} get cronjobs,jobs,pods\` and the logs of the pods show why`;
}

async function readCronJob(cluster: KubeCluster): Promise<{ last: string | undefined; created: string } | undefined> {
  const { backup, name } = cluster.spec;
  const cronJob = backup && (await cluster.get("batch/v1", "CronJob", name));
  if (!cronJob) return undefined;
  const { lastSuccessfulTime: last } = (cronJob.status ?? {}) as CronJobStatus;
  return { last, created: (cronJob.metadata as { creationTimestamp?: string }).creationTimestamp ?? "" };
}

function hours(seconds: number): string {
  return `${Math.floor(seconds / 3600)}h`;
}
