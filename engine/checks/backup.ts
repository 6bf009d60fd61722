import { keyName } from "../../config";
import { backupUnits, oldestBackupSeconds } from "../../manifests";
import { type Cluster, isOnHosts, type KubeCluster } from "../cluster";
import { ANY_FAILURE, tolerate } from "../ports";

/** When the last good snapshot was taken, RFC 3339; undefined if there is none, or if the user may not read it. */
export async function lastBackup(cluster: KubeCluster): Promise<string | undefined> {
  return (await readCronJob(cluster).catch(tolerate("forbidden", "not-found")))?.last;
}

/** A warning if the last good snapshot is older than the schedule allows: snapshots fail, or are not taken. */
export async function backupNote(cluster: Cluster): Promise<string | undefined> {
  const { ports, spec } = cluster;
  const found = spec.backup && (await readSchedule(cluster));
  if (!spec.backup || !found) return undefined;
  const { last, created } = found;
  const age = (ports.clock.now() - Date.parse(last ?? created)) / 1000;
  const limit = oldestBackupSeconds(spec.backup);
  if (!(age > limit)) return undefined;
  const what = last
    ? `the last good snapshot is ${hours(age)} old (${last})`
    : `no snapshot has succeeded since ${created}, ${hours(age)} ago`;
  const why = spec.hosts
    ? `\`journalctl -u ${backupUnits(spec.hosts).service}\` on the hosts shows why`
    : `\`kubectl -n ${spec.namespace} get cronjobs,jobs,pods\` and the logs of the pods show why`;
  return `${what}, but with ${keyName("backup.schedule")} = ${JSON.stringify(spec.backup.schedule)} it should not be older than ${hours(limit)}. ${why}`;
}

interface Schedule {
  last: string | undefined;
  created: string;
}

/** Hosts do not record when their timer was set, so there is no result before their first snapshot. */
async function readSchedule(cluster: Cluster): Promise<Schedule | undefined> {
  if (!isOnHosts(cluster)) return readCronJob(cluster).catch(tolerate("forbidden", "not-found"));
  const { ports, spec } = cluster;
  // Other checks report hosts that do not answer.
  const names = await ports.snapshots.list(spec.backup!.directory!).catch(tolerate(...ANY_FAILURE));
  const times = Object.values(names ?? {}).flatMap((all) => all.flatMap((name) => takenAt(spec.name, name) ?? []));
  const last = times.sort().at(-1);
  return last === undefined ? undefined : { last, created: last };
}

/** The time in the name of one of this cluster's snapshots, RFC 3339. */
function takenAt(cluster: string, file: string): string | undefined {
  const time = /^-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/.exec(file.slice(cluster.length));
  return time && file.startsWith(cluster) ? `${time.slice(1, 4).join("-")}T${time.slice(4).join(":")}Z` : undefined;
}

async function readCronJob(cluster: Cluster): Promise<Schedule | undefined> {
  const { backup, name } = cluster.spec;
  const cronJob = backup && (await cluster.get("batch/v1", "CronJob", name));
  if (!cronJob) return undefined;
  const { lastSuccessfulTime: last } = (cronJob.status ?? {}) as { lastSuccessfulTime?: string };
  return { last, created: (cronJob.metadata as { creationTimestamp?: string }).creationTimestamp ?? "" };
}

function hours(seconds: number): string {
  return `${Math.floor(seconds / 3600)}h`;
}
