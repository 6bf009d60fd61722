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
  type Observation,
  untilAnswered,
} from "../../cluster";
import { compareRecently, goodMembers } from "../../members";
import { expected, Failure, type LivePod } from "../../ports";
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
  await saveData(observation, wanted, { id: updateOf(wanted), freshMs: FRESH_MS, ...texts });
  return true;
}

/** Saves the data that a restore replaces, under a name that retention does not match. Returns that name. */
export async function keepData(observation: Observation, wanted: EtcdSpec): Promise<string> {
  const name = keptName(observation.cluster, "before-restore");
  const texts = { what: "saving the current data", consequence: "nothing is restored", advice: "Fix that first" };
  await saveData(observation, wanted, { id: name, ...texts }, name);
  return name;
}

/**
 * Saves the current data as a verified snapshot, unless a Job with this ID already has. `job`: includes the texts for
 * errors.
 */
async function saveData(
  observation: Observation,
  wanted: EtcdSpec,
  job: Omit<SnapshotJob, "name" | "start">,
  keptAs?: string,
): Promise<void> {
  if (!hasKubernetes(observation)) return saveOnHost(observation, wanted, job, keptAs);
  const name = backupJobName(observation.cluster.spec);
  await runJob(observation.cluster, { ...job, name, start: () => startJob(observation, wanted, job.id, keptAs) });
}

/**
 * The ready members that have the majority's data. If there is no telling which those are, any will do, but its snapshot
 * gets a name that is exempt from retention, so that it does not displace a good one.
 */
async function findSources(cluster: Cluster, pods: LivePod[]): Promise<{ sources: LivePod[]; unverified?: string }> {
  const ready = pods.filter((pod) => pod.ready);
  const groups = await compareRecently(cluster, ready);
  const good = typeof groups === "string" ? undefined : goodMembers(groups);
  if (good) return { sources: ready.filter(({ name }) => good.includes(name)) };
  return { sources: ready, unverified: keptName(cluster, "unconfirmed") };
}

function keptName({ ports, spec }: Cluster, suffix: string): string {
  return `${spec.name}-${new Date(ports.clock.now()).toISOString().replace(/[-:]|\.\d+/g, "")}-${suffix}.db`;
}

/** Members may be on different stages, so pick a ready member and connect to it the way that its clients currently do. */
async function startJob({ cluster }: KubeObservation, wanted: EtcdSpec, id: string, keptAs?: string): Promise<void> {
  const { sources, unverified } = await findSources(cluster, await cluster.pods());
  const [pod] = sources;
  if (!pod || !wanted.backup) throw new Failure("no-answer", "no member is ready");
  const isSecure = stageOf(pod.annotations)?.client === "tls";
  const { tls: _, ...spec } = cluster.spec;
  const member = { ...spec, backup: wanted.backup, ...(isSecure && cluster.tls && { tls: cluster.tls }) };
  const url = clientUrl(spec, pod.ordinal, isSecure ? "https" : "http");
  const passwordKey = (await hasFormerPassword(cluster, [pod])) ? "formerPassword" : "password";
  const job = renderBackupJob(member, wanted.backup, { url, passwordKey, keptAs: keptAs ?? unverified, update: id });
  await cluster.ports.kube.apply(job);
}

/** Identifies an update by its spec, which is the same in both halves and in a retry. */
function updateOf(wanted: EtcdSpec): string {
  return createHash("sha256").update(JSON.stringify(wanted)).digest("hex").slice(0, 16);
}

/** Runs the timer's snapshot script on the leader's host, which has the newest data, unless that data differs. */
async function saveOnHost(
  { cluster, pods, leader }: Observation,
  wanted: EtcdSpec,
  { what, consequence, advice }: Pick<SnapshotJob, "what" | "consequence" | "advice">,
  keptAs?: string,
): Promise<void> {
  const { snapshots, root } = (cluster as HostsCluster).ports;
  const { sources, unverified } = await findSources(cluster, pods);
  const pod = sources.find(({ name }) => name === leader) ?? sources[0] ?? pods.find(({ name }) => name === leader);
  const failure = (why: string): FatalError =>
    new FatalError("ETCD_SNAPSHOT_FAILED", `${what} has failed, so ${consequence}: ${why}. ${advice}`);
  if (!pod) throw failure("no member is ready");
  const script = snapshotScript(wanted, wanted.backup!, pod.ordinal, {
    keptAs: keptAs ?? unverified,
    password: root?.password,
  });
  await untilAnswered(cluster, snapshots.take(pod.name, script), what).catch((error) => {
    throw failure(expected(error, "no-answer", "other").message);
  });
}
