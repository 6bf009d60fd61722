import { createHash } from "node:crypto";
import { backupJobName, clientUrl, type EtcdSpec, keyName } from "../../../config";
import { renderBackupJob, snapshotScript, stageOf } from "../../../manifests";
import {
  type Cluster,
  FatalError,
  type HostsCluster,
  hasFormerPassword,
  hasKubernetes,
  isOnKubernetes,
  type KubeObservation,
  lastingProblem,
  type Observation,
  untilAnswered,
} from "../../cluster";
import { compareRecently, goodMembers } from "../../members";
import { expected, Failure } from "../../ports";
import { isDone, runJob, type SnapshotJob } from "./job";

/** Clients keep writing while an update is interrupted, so a later retry needs a new snapshot. */
const FRESH_MS = 3_600_000;

/** Whether this update already has a verified snapshot, from an interrupted attempt or from its first half. */
export async function hasSnapshot(cluster: Cluster, wanted: EtcdSpec): Promise<boolean> {
  return (
    isOnKubernetes(cluster) &&
    isDone(cluster, { name: backupJobName(cluster.spec), id: updateOf(wanted), freshMs: FRESH_MS })
  );
}

/**
 * Takes a verified snapshot before members are restarted. Returns false if the update has one already. Throws if the
 * snapshot fails.
 */
export async function takeSnapshot(observation: Observation, wanted: EtcdSpec): Promise<boolean> {
  if (await hasSnapshot(observation.cluster, wanted)) return false;
  const texts = {
    what: "the snapshot before the update",
    consequence: "no member is restarted",
    advice: `Fix it and run the update again, or set ${keyName("backup.before")} to false`,
  };
  const [source, ...others] = await findSources(observation);
  // A snapshot that may have the wrong data must not displace a good one.
  const keptAs = others.length > 0 ? keptName(observation.cluster, "unconfirmed") : undefined;
  await saveData(observation, wanted, { id: updateOf(wanted), freshMs: FRESH_MS, ...texts }, { source, keptAs });
  return true;
}

/**
 * Saves the data that a restore replaces, under a name that retention does not match. Returns that name. If no majority
 * agrees, each version of the data gets a snapshot.
 */
export async function keepData(observation: Observation, wanted: EtcdSpec): Promise<string> {
  const { cluster } = observation;
  const name = keptName(cluster, "before-restore");
  const texts = { what: "saving the current data", consequence: "nothing is restored", advice: "Fix that first" };
  const [first, ...others] = await findSources(observation);
  await saveData(observation, wanted, { id: name, ...texts }, { source: first, keptAs: name });
  for (const source of others) {
    const keptAs = keptName(cluster, `before-restore-${source}`);
    await saveData(observation, wanted, { id: keptAs, ...texts }, { source, keptAs });
    cluster.ports.report.inform?.(
      `${name} has the data of ${first}. That of ${source} may differ, and is kept in ${keptAs}`,
    );
  }
  return name;
}

interface Saving {
  /** The member to read from. Absent if none is ready. */
  source: string | undefined;
  /** A file name that is exempt from retention. */
  keptAs?: string | undefined;
}

/**
 * Saves the current data as a verified snapshot, unless a Job with this ID already has. `job`: includes the texts for
 * errors.
 */
async function saveData(
  observation: Observation,
  wanted: EtcdSpec,
  job: Omit<SnapshotJob, "name" | "start">,
  saving: Saving,
): Promise<void> {
  if (!hasKubernetes(observation)) return saveOnHost(observation, wanted, job, saving);
  const name = backupJobName(observation.cluster.spec);
  await runJob(observation.cluster, { ...job, name, start: () => startJob(observation, wanted, job.id, saving) });
}

/**
 * A member with the majority's data, or else one for each version that there may be. On hosts the leader comes first,
 * because it has the newest data.
 */
async function findSources({ cluster, leader }: Observation): Promise<string[]> {
  const ready = (await cluster.retry("the members' pods", () => cluster.pods())).filter((pod) => pod.ready);
  let groups = ready.map(({ name }) => [name]);
  await lastingProblem(cluster.ports.clock, async () => {
    const found = await cluster.despiteOutage(() => compareRecently(cluster, ready));
    if (typeof found === "string") return found;
    groups = found;
    return undefined;
  });
  const good = goodMembers(groups);
  const pick = (group: string[]): string[] =>
    cluster.spec.hosts && group.includes(leader ?? "") ? [leader!] : group.slice(0, 1);
  return (good ? [good] : groups).flatMap(pick);
}

export function keptName({ ports, spec }: Cluster, suffix: string): string {
  return `${spec.name}-${new Date(ports.clock.now()).toISOString().replace(/[-:]|\.\d+/g, "")}-${suffix}.db`;
}

/** Members may be on different stages, so connect to the source the way that its clients currently do. */
async function startJob(
  { cluster }: KubeObservation,
  wanted: EtcdSpec,
  id: string,
  { source, keptAs }: Saving,
): Promise<void> {
  const pod = (await cluster.pods()).find(({ name, ready }) => ready && name === (source ?? name));
  if (!pod || !wanted.backup) throw new Failure("no-answer", source ? `${source} is not ready` : "no member is ready");
  const isSecure = stageOf(pod.annotations)?.client === "tls";
  const { tls: _, ...spec } = cluster.spec;
  const member = { ...spec, backup: wanted.backup, ...(isSecure && cluster.tls && { tls: cluster.tls }) };
  const url = clientUrl(spec, pod.ordinal, isSecure ? "https" : "http");
  const passwordKey = (await hasFormerPassword(cluster, [pod])) ? "formerPassword" : "password";
  const job = renderBackupJob(member, wanted.backup, { url, passwordKey, keptAs, update: id });
  await cluster.ports.kube.apply(job);
}

/** Identifies an update by its spec, which is the same in both halves and in a retry. */
function updateOf(wanted: EtcdSpec): string {
  return createHash("sha256").update(JSON.stringify(wanted)).digest("hex").slice(0, 16);
}

/** Runs the timer's snapshot script on the source's host. */
async function saveOnHost(
  { cluster, pods, leader }: Observation,
  wanted: EtcdSpec,
  { what, consequence, advice }: Pick<SnapshotJob, "what" | "consequence" | "advice">,
  { source, keptAs }: Saving,
): Promise<void> {
  const { snapshots, root } = (cluster as HostsCluster).ports;
  const pod = pods.find(({ name }) => name === (source ?? leader));
  const failure = (why: string): FatalError =>
    new FatalError("ETCD_SNAPSHOT_FAILED", `${what} has failed, so ${consequence}: ${why}. ${advice}`);
  if (!pod) throw failure("no member is ready");
  const script = snapshotScript(wanted, wanted.backup!, pod.ordinal, {
    keptAs,
    password: root?.password,
  });
  await untilAnswered(cluster, snapshots.take(pod.name, script), what).catch((error) => {
    throw failure(expected(error, "no-answer", "other").message);
  });
}
