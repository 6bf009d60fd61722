import { CodedError, ConfigError, type EtcdSpec, keyName, problem, same, terms } from "../../config";
import { digestOf, issuedSecrets, type Lock, lockIdOf, withBootstrap, workloadOf } from "../../construct/lock";
import { LockFileError, missingLock } from "../../construct/lock-file";
import { assertSameCluster, type LockedSource, wantedConfig } from "../../construct/locked-cluster";
import { updateCommand } from "../../construct/update-command";
import { Cluster, type KubeCluster } from "../../engine/driver";
import type { KubePorts, LiveWorkload } from "../../engine/ports";
import { type KubeObject, OWNER, objectKey } from "../../manifests";
import { adopt, hasUnmarkedData, runs } from "./adoption";
import { unapplied } from "./applied";
import type { Operator } from "./ports";
import { readRecord, type UpdateRecord } from "./record";
import { refuseRenamed } from "./renamed";
import { isClaimDeleted, retainedClaim } from "./retained-claim";

/** The starting point of an update. */
export interface Start {
  /** The content that the lock file has, or must be given. */
  lock: Lock;
  /** The lock's objects, but with the live bootstrap settings if the cluster is new. */
  objects: KubeObject[];
  record: UpdateRecord;
  /** The record as the cluster has it. */
  stored: UpdateRecord | undefined;
  /** Why the file must be rewritten first; absent if it already has this lock. */
  rewrite?: string | undefined;
  /** The objects that must be applied first. */
  unapplied: string[];
  /** The objects of an abandoned change. */
  discarded?: KubeObject[] | undefined;
  /** Whether the members' volumes must be marked first. */
  isUnmarked?: boolean;
}

/**
 * Compares the lock file with the cluster, and changes nothing. Throws if they do not match, unless `writesLock` is
 * set.
 */
export async function findStart(
  ports: KubePorts,
  operator: Operator,
  source: LockedSource,
  writesLock: boolean,
): Promise<Start> {
  const start = await compare(ports, operator, source, writesLock);
  const { spec } = wantedConfig(source, start.record.finished);
  assertSameCluster(source.lock, start.lock.spec, spec);
  assertSameNamespace(start, spec);
  return withoutDeletedClaim(new Cluster(ports, spec), start);
}

/**
 * A pruner would delete a Namespace that leaves the manifests, and the volumes with it. None may be added either, since
 * reverting that commit would take it out again.
 */
function assertSameNamespace({ lock, discarded = [] }: Start, { createNamespace }: EtcdSpec): void {
  const isRendered = [...lock.objects, ...discarded].some(({ kind }) => kind === "Namespace");
  if (isRendered === createNamespace) return;
  const rule = isRendered
    ? "must stay true, because a pipeline that prunes would delete the namespace and everything in it"
    : "must stay false, because the namespace exists, and a pipeline that prunes would delete it after a revert";
  throw new ConfigError([problem("createNamespace", createNamespace, rule, `Set it to ${isRendered}`)]);
}

/** Takes a deleted PVC for snapshots out of the lock before any stage is applied, which would create it again. */
async function withoutDeletedClaim(cluster: KubeCluster, start: Start): Promise<Start> {
  const { lock, record } = start;
  const claim = retainedClaim(cluster.spec, lock.objects);
  const isUnused = claim && [lock.spec, record.finished].every((spec) => retainedClaim(spec, lock.objects));
  if (!isUnused || !(await isClaimDeleted(cluster, record.retainedClaim))) return start;
  const objects = lock.objects.filter((each) => each !== claim);
  const next = { ...lock, serial: lock.serial + 1, parent: digestOf(record.lock), objects };
  const removal = `remove ${objectKey(claim)} from the lock file, because its snapshots were deleted`;
  const rewrite = start.rewrite ? `${start.rewrite}, and ${removal}` : removal;
  return { ...start, lock: next, objects, rewrite, unapplied: await unapplied(cluster.ports.kube, next) };
}

async function compare(
  ports: KubePorts,
  operator: Operator,
  source: LockedSource,
  writesLock: boolean,
): Promise<Start> {
  const file = readFile(operator, source, writesLock);
  const cluster = new Cluster(ports, file?.spec ?? wantedConfig(source, undefined).spec);
  const [live, stored] = await Promise.all([cluster.workload(), readRecord(ports.kube, cluster.spec)]);
  if (!live && file) await refuseRenamed(ports.kube, file);
  const workload = requireOwnWorkload(cluster, live, operator.server);
  const id = lockIdOf(workload.object) ?? stored?.lock.id;
  if (file && id !== undefined && id !== file.id)
    throw new LockFileError(
      source.lock,
      `belongs to a different cluster than the one at ${operator.server}`,
      `Check the context of your kubeconfig. If it is right, delete the file and run ${updateCommand("--write-lock")}`,
    );
  const record = stored?.lock.id === id ? stored : undefined;
  const fitting = file && (await recordFor(cluster, workload, file, record));
  if (fitting) {
    const isUnmarked = !stored && file.serial > 0 && (await hasUnmarkedData(cluster));
    return { ...(await fromFile(cluster, source, file, fitting)), stored, isUnmarked };
  }
  if (!writesLock) throw new LockFileError(source.lock, staleText(file!, record), staleFix());
  const written = await fromCluster(cluster, workload, source, record);
  const { lock } = written;
  const rewrite = "write the lock file from the running cluster";
  return {
    lock,
    objects: lock.objects,
    record: written,
    stored,
    rewrite,
    unapplied: await unapplied(ports.kube, lock),
  };
}

function staleFix(): string {
  return `Pull the latest commit. If a revert has changed the file, run ${updateCommand("--write-lock")}, which writes it from the cluster`;
}

function staleText({ serial }: Lock, record: UpdateRecord | undefined): string {
  if (!record) return "has a different pod template than the cluster";
  return `is out of date: it has serial ${serial}, and the cluster has ${serial === record.lock.serial ? "another file with " : ""}serial ${record.lock.serial}`;
}

function readFile(operator: Operator, source: LockedSource, writesLock: boolean): Lock | undefined {
  try {
    const lock = operator.readLock();
    if (!lock) throw missingLock(source.lock);
    return lock;
  } catch (error) {
    if (writesLock && error instanceof LockFileError && error.isDamaged) return undefined;
    throw error;
  }
}

function requireOwnWorkload({ spec }: KubeCluster, workload: LiveWorkload | undefined, server: string): LiveWorkload {
  const name = `${spec.workload.kind} ${spec.namespace}/${spec.name}`;
  if (!workload)
    throw new CodedError(
      "ETCD_WRONG_CONTEXT",
      `${name} does not exist at ${server}. Check the context of your kubeconfig, and set ${keyName("namespace")} if the cluster runs in another namespace. A new cluster must be applied first. So must a lost one: then name a snapshot in ${keyName("backup.restore.snapshot")}, or, for an empty cluster, ${terms().startEmpty}`,
    );
  const owner = workload.annotations[OWNER];
  if (owner === undefined) return workload;
  throw new CodedError(
    "ETCD_NAME_IN_USE",
    `${name} belongs to the Pulumi stack ${owner}. Choose another name or namespace`,
  );
}

/** The record that the lock file matches or directly follows; undefined if the file is out of date. */
async function recordFor(
  cluster: KubeCluster,
  workload: LiveWorkload,
  file: Lock,
  record: UpdateRecord | undefined,
): Promise<UpdateRecord | undefined> {
  if (record) return [digestOf(file), file.parent].includes(digestOf(record.lock)) ? record : undefined;
  // No update has run yet, or the workload was deleted with its record, perhaps in the middle of an update.
  const recreated = { lock: file, finished: file.spec, secrets: issuedSecrets(file) };
  return runs(workloadOf(file), workload, await cluster.pods()) ? recreated : undefined;
}

async function fromFile(
  cluster: KubeCluster,
  source: LockedSource,
  file: Lock,
  record: UpdateRecord,
): Promise<Omit<Start, "stored">> {
  const { kube } = cluster.ports;
  const left = await unapplied(kube, file);
  if (left.length > 0 && isAbandoned(file, record, wantedConfig(source, record.finished).spec, left)) {
    const lock = { ...record.lock, serial: file.serial + 1, parent: digestOf(record.lock) };
    const rewrite = "revert the last change to the lock file, which was not applied";
    return {
      lock,
      objects: lock.objects,
      record,
      rewrite,
      unapplied: await unapplied(kube, lock),
      discarded: file.objects,
    };
  }
  // Keep the live bootstrap settings: only the engine knows when a new cluster no longer needs them open.
  const bootstrap = file.serial === 0 && (await cluster.platform.members.bootstrap!(file.spec));
  return { lock: file, objects: (bootstrap ? withBootstrap(file, bootstrap) : file).objects, record, unapplied: left };
}

/**
 * Whether to discard the unapplied change. If a reviewer or admission policy rejected it, it must not block the fix.
 * Members that a restore has not stopped yet have writes that it has not saved, so it must start over.
 */
function isAbandoned(file: Lock, record: UpdateRecord, wanted: EtcdSpec, left: string[]): boolean {
  const workload = workloadOf(file);
  const stops = (workload.spec as { replicas: number }).replicas === 0 && left.includes(objectKey(workload));
  return digestOf(file) !== digestOf(record.lock) && (!same(file.spec, wanted) || (stops && !record.blank));
}

/** Uses the stored record, unless the workload was last applied from this config without a lock file. */
async function fromCluster(
  cluster: KubeCluster,
  workload: LiveWorkload,
  source: LockedSource,
  record: UpdateRecord | undefined,
): Promise<UpdateRecord> {
  if (record && lockIdOf(workload.object) !== undefined) return record;
  const adopted = await adopt(cluster, workload, source);
  if (!(adopted instanceof LockFileError)) return adopted;
  if (record) return record;
  throw adopted;
}
