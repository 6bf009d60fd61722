import type { EtcdSpec } from "../../config";
import type { KubeObject } from "../../manifests";
import { ANY_FAILURE, expected, Failure, type Named, PLAIN_READS, type Ports, tolerate } from "../ports";
import { leaseName, platformPorts } from "./platform-ports";
import { intercepted } from "./shared-reads";
import { FatalError, failedStep, waitFor } from "./wait";

/** A holder that has not renewed the Lease for this long is considered dead, in seconds. */
const DURATION_SECONDS = 15;
const RENEW_AFTER_MS = 5000;

/** Reads renew the Lease this much earlier, so that a change seldom has to wait for a renewal. */
const AHEAD_MS = 1000;

type Target = Pick<EtcdSpec, "name" | "namespace" | "rollout">;

interface LeaseObject extends KubeObject {
  spec: { holderIdentity?: string; renewTime?: string; leaseDurationSeconds?: number };
}

/**
 * Runs `body` while no other update can change this cluster. A Lease (`coordination.k8s.io/v1`) names the update that
 * may change it. If another update is running, waits up to `rollout.lockTimeout` for it to finish. Port calls made by
 * `body` renew the Lease. If another holder has taken the Lease, those calls throw and change nothing.
 */
export async function withLease<T, P extends Ports>(
  ports: P,
  target: Target,
  holder: string | undefined,
  body: (guarded: P) => Promise<T>,
): Promise<T> {
  if (holder === undefined) return body(ports);
  const lease = new Lease(ports, target, holder);
  await lease.acquire();
  try {
    return await body(guard(ports, lease));
  } finally {
    await lease.release();
  }
}

/**
 * The holder of an unexpired Lease. Undefined if there is none, or if the Lease cannot be read. This does not wait for
 * a renewal, so it is only reliable enough for a warning.
 */
export async function runningUpdate(ports: Ports, cluster: Named): Promise<string | undefined> {
  const live = await platformPorts(ports)
    .lock.read(cluster)
    .catch(tolerate(...ANY_FAILURE));
  const { holderIdentity, renewTime = "" } = (live as LeaseObject | undefined)?.spec ?? {};
  if (!holderIdentity) return undefined;
  return ports.clock.now() - Date.parse(renewTime) < DURATION_SECONDS * 1000 ? holderIdentity : undefined;
}

class Lease {
  private renewed = { at: Number.NEGATIVE_INFINITY, wall: 0 };
  private holding: Promise<void> | undefined;
  /** The Lease as of the last write. */
  private written: LeaseObject | undefined;

  constructor(
    private readonly ports: Ports,
    private readonly target: Target,
    private readonly holder: string,
  ) {}

  /** As in client-go, a holder is alive as long as it renews the Lease. The clocks of two machines are never compared. */
  async acquire(): Promise<void> {
    const { clock } = this.ports;
    let seen = { renewTime: "", at: clock.monotonic() };
    const { stepTimeoutSeconds, lockTimeoutSeconds = stepTimeoutSeconds } = this.target.rollout;
    // A shorter deadline would pass before a dead holder could be detected.
    const deadlineMs = Math.max(lockTimeoutSeconds, 2 * DURATION_SECONDS) * 1000;
    const wait = { clock, deadlineMs, intervalMs: 1000, what: "the other update of this cluster to end" };
    await waitFor({ ...wait, code: "ETCD_UPDATE_LOCKED" }, async () => {
      const live = await this.read();
      const { holderIdentity = "", renewTime = "" } = live?.spec ?? {};
      if (renewTime !== seen.renewTime) seen = { renewTime, at: clock.monotonic() };
      const alive = holderIdentity !== "" && clock.monotonic() - seen.at < DURATION_SECONDS * 1000;
      if (alive) return `${holderIdentity} holds the Lease ${this.target.namespace}/${leaseName(this.target)}`;
      await this.write(live);
      return { done: undefined };
    });
  }

  /**
   * Runs before every change, to check that this update still holds the Lease. Concurrent calls share one renewal,
   * because concurrent renewals would conflict.
   */
  async hold(aheadMs = 0): Promise<void> {
    if (!this.isDue(RENEW_AFTER_MS - aheadMs)) return;
    this.holding ??= this.renew().finally(() => {
      this.holding = undefined;
    });
    return this.holding;
  }

  private async renew(): Promise<void> {
    const again = async (error: Error): Promise<void> => {
      expected(error, ...ANY_FAILURE);
      await this.write(await this.readOwn());
    };
    // The first write fails if the Lease has changed, even if only through this update's own annotations. If the
    // response to a write is lost, the retry also fails with a conflict, although nobody else has written.
    if (this.written?.metadata.resourceVersion) await this.write(this.written).catch(again).catch(again);
    else await this.write(await this.readOwn()).catch(again);
  }

  private async readOwn(): Promise<LeaseObject> {
    const live = await this.read();
    if (live?.spec.holderIdentity === this.holder) return live;
    if (!live) {
      throw new FatalError(
        "ETCD_CHANGED_EXTERNALLY",
        `somebody has deleted the Lease ${this.target.namespace}/${leaseName(this.target)}, which keeps other updates out; this update stops here. Run it again`,
      );
    }
    throw new FatalError(
      "ETCD_UPDATE_LOCKED",
      `another update (${live.spec.holderIdentity ?? "unknown"}) has taken over this cluster; this update stops here. Run it again when the other update has ended`,
    );
  }

  /**
   * Both clocks are checked: the wall clock can be set back, and the monotonic clock can stop while the machine sleeps.
   */
  private isDue(afterMs: number): boolean {
    const { clock } = this.ports;
    const elapsed = clock.monotonic() - this.renewed.at;
    return elapsed >= afterMs || Math.abs(clock.machine() - this.renewed.wall) >= afterMs;
  }

  /** Failures are ignored: they delay the next update by a few seconds, but must not fail this one. */
  async release(): Promise<void> {
    const free = (own: LeaseObject): Promise<unknown> =>
      platformPorts(this.ports).lock.replace({ ...own, spec: { ...own.spec, holderIdentity: "" } });
    try {
      // A renewal that is still under way would take the Lease again.
      await this.holding?.catch(failedStep);
      // The resource version makes this fail if anybody has written since.
      if (this.written?.metadata.resourceVersion && (await free(this.written).catch(tolerate(...ANY_FAILURE)))) return;
      const live = await this.read();
      if (live?.spec.holderIdentity === this.holder) await free(live);
    } catch (error) {
      // The Lease expires by itself.
      expected(error, ...ANY_FAILURE);
    }
  }

  private read(): Promise<LeaseObject | undefined> {
    return platformPorts(this.ports).lock.read(this.target) as Promise<LeaseObject | undefined>;
  }

  /** If two updates write at the same time, the resource version makes one of them fail with a conflict. */
  private async write(live: LeaseObject | undefined): Promise<void> {
    const { clock } = this.ports;
    const renewed = { at: clock.monotonic(), wall: clock.machine() };
    const renewTime = new Date(clock.now()).toISOString().replace("Z", "000Z");
    const spec = { holderIdentity: this.holder, leaseDurationSeconds: DURATION_SECONDS, renewTime };
    const metadata = { name: leaseName(this.target), namespace: this.target.namespace };
    const { lock } = platformPorts(this.ports);
    const fresh = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
    this.written = (await (live ? lock.replace({ ...live, spec }) : lock.create(fresh))) as LeaseObject;
    this.renewed = renewed;
  }
}

/** Makes every method except plain reads check the Lease first. */
function guard<P extends Ports>(ports: P, lease: Lease): P {
  const current = Object.entries(ports).filter(([name]) => name in PLAIN_READS);
  const all = current.map(([name, port]) => [
    name,
    guarded(port, PLAIN_READS[name as keyof typeof PLAIN_READS], lease, ports.clock),
  ]);
  return { ...ports, ...Object.fromEntries(all) };
}

/** These reads renew the Lease, but can run concurrently with the renewal. */
const POLLED_READS: readonly PropertyKey[] = ["get", "list", "pods", "workload", "read", "leafOnAll"];

/** These rely on a proof from right before the call, and a busy API server can hold up the renewal for a minute. */
const STOPS: readonly PropertyKey[] = ["evict", "deletePod"];

function guarded<T extends object>(port: T, reads: readonly PropertyKey[], lease: Lease, clock: Ports["clock"]): T {
  return intercepted(port, (name, call) => {
    if (reads.includes(name)) return call;
    return async (...args: unknown[]) => {
      if (POLLED_READS.includes(name)) return (await Promise.all([lease.hold(AHEAD_MS), call(...args)]))[1];
      const asked = clock.monotonic();
      await lease.hold();
      if (STOPS.includes(name) && clock.monotonic() - asked >= RENEW_AFTER_MS)
        throw new Failure("unreached", "renewing the Lease took so long that the health check must be repeated");
      return call(...args);
    };
  });
}
