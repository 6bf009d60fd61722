import type { EtcdSpec } from "../../config";
import type { Memory } from "../../engine/adapters";
import type { Findings, RecordedObjects, secondHalf, UpdateRecord } from "../../engine/driver";
import type { HostsPorts, KubePorts, Named } from "../../engine/ports";
import type { Connection } from "./connection";
import { componentOf, UpdateLog } from "./update-log";

/** The inputs that distinguish the clusters of a program. */
export interface Placed {
  connection?: Connection | undefined;
  spec?: Named;
  place?: Named;
  namespace?: string;
}

/** State that the resources of one cluster share during one Pulumi command. */
export interface Session {
  readonly command: Command;
  /** Whether a preview has begun to fill the cache with the cluster's objects. */
  hasReadAhead?: boolean;
  /** Whether a preview has checked for another running update. */
  hasReadLease?: boolean;
  /** The findings of TrustBundle's check. `previous`: the spec of its last update. */
  firstHalf?: Findings & {
    previous?: EtcdSpec | undefined;
    isIdle?: boolean;
    staleTokens?: string[];
    startsOver?: true;
  };
  /** Replaces `firstHalf` for a read-only account: whether TrustBundle has nothing to do. */
  keepsTrust?: boolean;
  /** What TrustBundle did in this update. */
  firstRecord?: UpdateRecord | undefined;
  /** The findings of Rollout's check, for both halves of the update. */
  whole?: secondHalf.Plan["whole"] & { startsOver?: boolean };
  /** The uid of the workload in Pulumi's state. */
  recordedWorkload?: string | undefined;
  /** Whether the state is known to lack the workload. */
  isUnrecorded?: boolean;
  /** The Kubernetes objects in the state; absent if the state cannot be read. */
  recorded?: RecordedObjects | undefined;
  /** Whether the backup PVC, which was never bound, is recreated with a new StorageClass. */
  remakesBackupClaim?: boolean;
  /** The new spec, if a failed restore or migration must first be removed from the cluster's old location. */
  seededSpec?: EtcdSpec | undefined;
  /** Only in a preview: the ID of the learner that is removed along with that failed attempt. */
  previousLearner?: string | undefined;
  /** Whether the preview has restarts. Only then does it show the duration of the last operation. */
  previewsRestarts?: boolean;
  /** Only in a preview that has a plan. */
  renewals?: secondHalf.Plan["renewals"];
  /** Only in a preview: whether the update only stores new credentials. */
  onlyReconnects?: boolean;
}

/** The connections to one Kubernetes cluster. */
export interface KubeConnection {
  /** Ports without a read cache. */
  live: Omit<KubePorts, "report">;
  viewing(memory: Memory): Omit<KubePorts, "report"> & { server: string };
  /** The cache of a preview. */
  previewed: Memory;
}

/** One Pulumi command: a session for each cluster, and what the clusters of a program share. */
export class Command {
  /** Open connections, keyed by their settings. */
  readonly kubernetes = new Map<string, Promise<KubeConnection>>();
  readonly hosts = new Map<string, { ports: Omit<HostsPorts, "report">; memory: Memory | undefined }>();
  /** Only in a preview: whether the account may only read, by connection and namespace. */
  readonly readers = new Map<string, Promise<boolean>>();
  /** Routes for which a previous update already stopped at another component. Its dependents need not stop again. */
  readonly passedRoutes = new Set<string>();
  readonly declared: { urn: unknown; place: string; server: string; kubeSystem: string | undefined }[] = [];
  /** The program's current connections. Connections for different namespaces may have different permissions. */
  private readonly connections = new Map<string, Connection>();
  private readonly sessions = new Map<string, Session>();
  private readonly logs = new Map<string, UpdateLog>();

  /** Undefined for a resource that runs no update steps. */
  logOf(resourceUrn: string): UpdateLog | undefined {
    const component = componentOf(resourceUrn);
    if (component === undefined) return undefined;
    if (!this.logs.has(component)) this.logs.set(component, new UpdateLog(component));
    return this.logs.get(component);
  }

  sessionOf({ connection, spec, place = spec }: Placed): Session {
    const key = `${connection?.kubeSystem} ${place?.namespace}/${place?.name}`;
    if (!this.sessions.has(key)) this.sessions.set(key, { command: this });
    return this.sessions.get(key)!;
  }

  noteConnection(news: Placed): void {
    for (const key of keysOf(news)) this.connections.set(key, news.connection!);
  }

  /** A resource that is being removed is not updated first, so it borrows the current connection of a related resource. */
  withCurrentConnection<I extends Placed>(outputs: I): I {
    const [connection] = keysOf(outputs).flatMap((key) => this.connections.get(key) ?? []);
    return connection ? { ...outputs, connection } : outputs;
  }
}

function keysOf({ connection, namespace, spec, place }: Placed): string[] {
  const kubernetes = connection?.kubeSystem;
  return kubernetes ? [`${kubernetes} ${namespace ?? (spec ?? place)?.namespace}`, kubernetes] : [];
}
