import type { ConfigProblem } from "../../config";
import { oldestBackupSeconds } from "../../manifests";
import type { KubeCluster } from "../cluster";

interface CronJobStatus {
  lastSuccessfulTime?: string;
}

/** When the last good snapshot was taken, RFC 3339; undefined if there is none, or if it cannot be read. */
export async function lastBackup(cluster: KubeCluster): Promise<string | undefined> {
  return (await readCronJob(cluster).catch(() => undefined))?.last;
}

/** A warning if the last good snapshot is older than the schedule allows: snapshots fail, or are not taken. */
export async function backupNote(cluster: KubeCluster): Promise<string | undefined> {
  const { ports, spec } = cluster;
  const found = await readCronJob(cluster).catch(() => undefined);
  if (!spec.backup || !found) return undefined;
  const { last, created } = found;
  const age = (ports.clock.now() - Date.parse(last ?? created)) / 1000;
  const limit = oldestBackupSeconds(spec.backup);
  if (!(age > limit)) return undefined;
  const what = last
    ? `the last good snapshot is ${hours(age)} old (${last})`
    : `no snapshot has succeeded since ${created}, ${hours(age)} ago`;
  return `${what}, but with etcd:backup.schedule = ${JSON.stringify(spec.backup.schedule)} it should not be older than ${hours(limit)}. \`kubectl -n ${spec.namespace} get cronjobs,jobs,pods\` and the logs of the pods show why`;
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

/** Without them, no snapshot would ever succeed: the existing volume, or the Secret for the bucket. */
export async function checkBackupPlace(cluster: KubeCluster): Promise<ConfigProblem[]> {
  const { volume, s3 } = cluster.spec.backup ?? {};
  if (volume && "claim" in volume) return demandObject(cluster, "PersistentVolumeClaim", volume.claim, CLAIM);
  if (s3?.secretName === undefined) return [];
  return demandObject(cluster, "Secret", s3.secretName, SECRET);
}

/** The same for the snapshots of another cluster. They are needed only until the restore is done. */
export async function checkRestoreSource(cluster: KubeCluster): Promise<ConfigProblem[]> {
  const { claim, s3 } = cluster.spec.backup?.restore?.from ?? {};
  const path = "etcd:backup.restore.from";
  const fix = "Correct the name. A volume in another namespace cannot be mounted";
  if (claim !== undefined) return demandObject(cluster, "PersistentVolumeClaim", claim, { path: `${path}.claim`, fix });
  if (s3?.secretName === undefined) return [];
  return demandObject(cluster, "Secret", s3.secretName, { ...SECRET, path: `${path}.s3.secretName` });
}

const CLAIM = {
  path: "etcd:backup.volume.claim",
  fix: "Correct the name, or leave the key out: a volume is then created",
};

const SECRET = {
  path: "etcd:backup.s3.secretName",
  fix: "Correct the name, or create it: kubectl create secret generic NAME --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...",
};

async function demandObject(
  cluster: KubeCluster,
  kind: string,
  value: string,
  { path, fix }: Pick<ConfigProblem, "path" | "fix">,
): Promise<ConfigProblem[]> {
  if (await cluster.get("v1", kind, value)) return [];
  const rule = `there is no such ${kind} in the namespace ${cluster.spec.namespace}`;
  return [{ path, value, rule, fix, missing: true }];
}
