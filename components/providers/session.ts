import type { EtcdSpec } from "../../config";
import type { Findings, HostsPorts, KubePorts, Named, RecordedObjects, TokenWork, UpdateRecord } from "../../rollout";
import type { Memory } from "../../rollout/adapters";
import type { Connection } from "./connection";
import type { PredictedOutputs } from "./predicted-outputs";
import { componentOf, UpdateLog } from "./update-log";

/** The inputs that tell one cluster of a program from the others. */
export interface Placed {
  connection?: Connection | undefined;
  spec?: Named;
  place?: Named;
  namespace?: string;
}

/** What the resources of one cluster tell each other during one Pulumi command. */
export interface Session {
  readonly command: Command;
  /** Whether a preview has begun to fill the cache with the cluster's objects. */
  hasReadAhead?: boolean;
  /** Whether it has looked for another update. */
  hasReadLease?: boolean;
  /** What the check of TrustBundle has found. `previous`: the last config that it knows. */
  firstHalf?: Findings & {
    previous?: EtcdSpec | undefined;
    isIdle?: boolean;
    staleTokens?: string[];
    startsOver?: true;
  };
  /** Instead, if the account may only read: whether TrustBundle has nothing to do. */
  keepsTrust?: boolean;
  /** What its update has done. */
  firstRecord?: UpdateRecord | undefined;
  /** What the check of Rollout has found, for both halves. */
  whole?: Findings & { tokens: TokenWork | undefined; startsOver?: boolean };
  /** The uid of the workload in Pulumi's state. */
  recordedWorkload?: string | undefined;
  /** Whether that state is known to lack it. */
  isUnrecorded?: boolean;
  /** The objects in that state; absent if it cannot be read. */
  recorded?: RecordedObjects | undefined;
  /** Whether the claim for snapshots, which never had a volume, gets another StorageClass. */
  remakesBackupClaim?: boolean;
  /** The config, if a restore or migration that has failed must first be removed from another place. */
  seededSpec?: EtcdSpec | undefined;
  /** Only in a preview: the ID of the learner that goes with it. */
  formerLearner?: string | undefined;
  /** Whether the preview has restarts. Only then does it show the duration of the last operation. */
  previewsRestarts?: boolean;
  /** Only in a preview that has a plan. */
  predictedOutputs?: PredictedOutputs;
  /** Only in a preview: whether the update only stores new credentials. */
  onlyReconnects?: boolean;
}

/** The connections to one Kubernetes cluster. */
export interface KubeConnection {
  /** Every read asks the cluster. */
  live: Omit<KubePorts, "report">;
  viewing(memory: Memory): Omit<KubePorts, "report"> & { server: string };
  /** The cache of a preview. */
  previewed: Memory;
}

/** One Pulumi command: a session for each cluster, and what the clusters of a program share. */
export class Command {
  /** By their settings. */
  readonly kubernetes = new Map<string, Promise<KubeConnection>>();
  readonly hosts = new Map<string, { ports: Omit<HostsPorts, "report">; memory: Memory | undefined }>();
  /** Only in a preview: whether the account may only read, by connection and namespace. */
  readonly readers = new Map<string, Promise<boolean>>();
  /** Routes for which an earlier update has stopped at another component. Those that depend on it need not stop again. */
  readonly passedRoutes = new Set<string>();
  readonly declared: { urn: unknown; place: string; server: string; kubeSystem: string | undefined }[] = [];
  /** The connections that the program has now. Those of two namespaces may have different rights. */
  private readonly connections = new Map<string, Connection>();
  private readonly sessions = new Map<string, Session>();
  private readonly logs = new Map<string, UpdateLog>();

  /** Undefined for a resource that does no steps of an update. */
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

  /** A resource that this update removes gets no update first. It uses the connection of its neighbours. */
  withPresentConnection<I extends Placed>(outputs: I): I {
    const [connection] = keysOf(outputs).flatMap((key) => this.connections.get(key) ?? []);
    return connection ? { ...outputs, connection } : outputs;
  }
}

function keysOf({ connection, namespace, spec, place }: Placed): string[] {
  const kubernetes = connection?.kubeSystem;
  return kubernetes ? [`${kubernetes} ${namespace ?? (spec ?? place)?.namespace}`, kubernetes] : [];
}
