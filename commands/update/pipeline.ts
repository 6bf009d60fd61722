import { type EtcdSpec, same } from "../../config";
import { digestOf, forLock, type Lock, requestsOf } from "../../construct/lock";
import { Cluster, contains, DeadlineError, FatalError, type KubeCluster } from "../../engine/driver";
import { type KubePorts, tolerate } from "../../engine/ports";
import { type KubeObject, objectKey, withResets } from "../../manifests";
import { deleteRemoved, unapplied } from "./applied";
import { BLOCKED_SYNC, closeAhead, hasUnreadyMember } from "./blocked-sync";
import type { Operator } from "./ports";
import { type UpdateRecord, writeRecord } from "./record";
import { refuseRenamed } from "./renamed";
import type { Start } from "./start";

/** Each poll renews the Lease, which expires after 15 s. */
const POLL = { firstMs: 100, longestMs: 2000, explainEveryMs: 30_000 };

/** How long a controller gets to close the bootstrap settings, and then to undo it if the command has closed them. */
const AHEAD = { afterMs: 15_000, holdMs: 10_000 };

/**
 * Writes objects to the lock file, from which the user's own pipeline applies them. The record in the cluster is
 * updated once they have been applied, so the file is never more than one change ahead of it.
 */
export class Pipeline {
  /** The content of the lock file. */
  lock: Lock;
  record: UpdateRecord;
  /** The time spent waiting for the user's pipeline, in milliseconds. */
  pausedMs = 0;
  /** How many times the lock file was applied. */
  applies = 0;
  /** The objects of the next lock. */
  objects: KubeObject[];
  readonly cluster: KubeCluster;

  /** `ports` must hold the cluster's Lease. */
  constructor(
    private readonly ports: KubePorts,
    private readonly operator: Operator,
    private readonly spec: EtcdSpec,
    start: Start,
  ) {
    [this.lock, this.record, this.objects] = [start.lock, start.record, start.objects];
    this.cluster = new Cluster(ports, spec);
  }

  /** Adds or replaces objects, and returns when the cluster has them. */
  async put(objects: KubeObject[], change: string): Promise<void> {
    const next = new Map([...this.objects, ...asLocked(objects, this.objects)].map((each) => [objectKey(each), each]));
    if (same([...next.values()], this.objects)) return this.deliver(change, objects.map(objectKey));
    this.write([...next.values()], this.lock.outputs);
    await this.deliver(change);
  }

  /**
   * Has the pipeline undo an edit of a Certificate, which leaves the lock's annotation as it is. The wait is limited,
   * because the edit may be a patch.
   */
  async restore(certificate: KubeObject, change: string): Promise<void> {
    const { apiVersion, kind, metadata, spec } = certificate;
    const look = async (): Promise<{ done: undefined } | string> =>
      contains((await this.cluster.get(apiVersion, kind, metadata.name))?.spec, spec)
        ? { done: undefined }
        : "it differs";
    await this.put([certificate], change);
    if ((await this.cluster.despiteOutage(look)) !== "it differs") return;
    await this.awaitApplied(change, []);
    await this.cluster.wait("ETCD_NOT_APPLIED", `${objectKey(certificate)} to be restored`, look).catch((error) => {
      if (!(error instanceof DeadlineError)) throw error;
      this.ports.report.warn?.(
        `${objectKey(certificate)} still differs from the lock file. Apply your manifests again. If a patch changes its spec, set that in the config instead`,
      );
    });
  }

  /** Replaces all objects with these, and returns when the cluster has them. */
  async finish(objects: KubeObject[], outputs: Lock["outputs"]): Promise<void> {
    const { serial, spec } = this.lock;
    const byKey = (all: KubeObject[]): object => Object.fromEntries(all.map((each) => [objectKey(each), each]));
    const locked = asLocked(objects, this.objects);
    if (serial > 0 && same([byKey(locked), outputs, this.spec], [byKey(this.objects), this.lock.outputs, spec])) return;
    this.write(locked, outputs);
    await this.deliver("finish the update");
  }

  async note(change: Partial<UpdateRecord>): Promise<void> {
    const record = { ...this.record, ...change };
    await this.cluster.retry("the record of the update to be written", async () => {
      const workload = await this.cluster.workload();
      if (!workload) throw new FatalError("ETCD_CHANGED_EXTERNALLY", `${this.cluster.platform.words.workload} is gone`);
      await writeRecord(this.ports.kube, record, workload);
    });
    this.record = record;
  }

  private write(objects: KubeObject[], outputs: Lock["outputs"]): void {
    const { id, serial } = this.lock;
    const requests = requestsOf(this.lock);
    // Round-trip through JSON, to get the lock as the construct will read it.
    const next = { id, serial: serial + 1, parent: digestOf(this.record.lock), spec: this.spec, outputs, objects };
    this.lock = JSON.parse(JSON.stringify({ ...next, ...(requests.length > 0 && { requests }) })) as Lock;
    this.objects = this.lock.objects;
    this.operator.writeLock(this.lock);
  }

  /**
   * Has the user's pipeline apply the lock file, unless it is already applied. `discarded`: the objects of an abandoned
   * lock that may have been partly applied.
   */
  async deliver(change: string, among?: string[], discarded: KubeObject[] = []): Promise<void> {
    const { lock, record, ports, cluster } = this;
    const left = await cluster.despiteOutage(() => unapplied(ports.kube, lock, among));
    if (left.length > 0) await this.awaitApplied(change, left);
    if (digestOf(record.lock) === digestOf(lock)) return;
    const earlier = [...record.lock.objects, ...discarded];
    await cluster.retry("removed objects to be deleted", () => deleteRemoved(ports, earlier, lock));
    await this.note({ lock });
  }

  /** Waits without a limit unless `--timeout` is set, because a review may take days. */
  private async awaitApplied(change: string, keys: string[]): Promise<void> {
    const { kube, clock } = this.ports;
    const start = clock.monotonic();
    let [left, endedAt, explainAt] = [keys, Number.POSITIVE_INFINITY, start + POLL.explainEveryMs];
    let closedAt: number | undefined;
    this.applies++;
    const running = this.operator.apply(change).then(() => {
      endedAt = clock.monotonic();
    });
    for (;;) {
      if (endedAt === Number.POSITIVE_INFINITY) await Promise.race([running, clock.sleep(POLL.longestMs)]);
      else await clock.sleep(Math.min(POLL.longestMs, POLL.firstMs + (clock.monotonic() - endedAt) / 8));
      left = (await unapplied(kube, this.lock, keys).catch(tolerate("unreached"))) ?? left;
      const now = clock.monotonic();
      if (left.length === 0 && Math.max(endedAt, closedAt === undefined ? 0 : closedAt + AHEAD.holdMs) <= now) break;
      const mayClose = closedAt === undefined && now >= endedAt + AHEAD.afterMs;
      if (mayClose && (await closeAhead(this.cluster, this.lock, left).catch(tolerate("unreached")))) closedAt = now;
      else if (await this.explain(left, now - start, now >= explainAt)) explainAt = now + POLL.explainEveryMs;
    }
    this.pausedMs += clock.monotonic() - start;
  }

  /** Throws after the timeout. Otherwise says what is awaited if that `isDue`, and returns `isDue`. */
  private async explain(left: string[], waitedMs: number, isDue: boolean): Promise<boolean> {
    const { timeoutMs = Number.POSITIVE_INFINITY, server } = this.operator;
    if (waitedMs < timeoutMs && !isDue) return false;
    if (left.length > 0) await refuseRenamed(this.ports.kube, this.lock).catch(tolerate("unreached"));
    const isBlocked = left.length > 0 && (await hasUnreadyMember(this.cluster).catch(tolerate("unreached")));
    const applied = `${left.join(", ")} to be applied at ${server}${isBlocked ? `. ${BLOCKED_SYNC}` : ""}`;
    const awaited = left.length > 0 ? applied : "the apply command to end";
    if (waitedMs >= timeoutMs)
      throw new FatalError(
        "ETCD_NOT_APPLIED",
        `waited ${Math.round(waitedMs / 1000)} s for ${awaited}. Run the update again, which continues from here`,
      );
    this.ports.report.progress?.(`waiting for ${awaited}`);
    return true;
  }
}

/** Converts objects to their lock form, as replacements for those in `present`. */
export function asLocked(objects: KubeObject[], current: KubeObject[]): KubeObject[] {
  return objects.map((object) => {
    const previous = current.find((each) => objectKey(each) === objectKey(object));
    const next = withResets(forLock(object), previous);
    return previous && same(withoutResets(next), withoutResets(previous)) ? previous : next;
  });
}

/** Dropping the fields that reset a ServiceAccount is not worth a commit. */
function withoutResets(object: KubeObject): unknown {
  return JSON.parse(
    JSON.stringify(object, (key, value) => (key.startsWith("serviceAccount") && value === "" ? undefined : value)),
  );
}
