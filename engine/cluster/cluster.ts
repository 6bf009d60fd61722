import {
  type AuthSpec,
  type EtcdSpec,
  type FailureCode,
  hostNames,
  maintainsUsers,
  memberHost,
  type Scheme,
} from "../../config";
import { type KubeObject, type MemberTls, type Stage, stageOf } from "../../manifests";
import {
  type ClientCredentials,
  type EtcdUser,
  expected,
  Failure,
  type HostsPorts,
  isFailure,
  type KubePorts,
  type LivePod,
  type LiveWorkload,
  type Member,
  type MemberAddress,
  type MemberStatus,
  type MemberStorage,
  type MemberVersions,
  type PodAddress,
  type Ports,
  type PublicStatus,
  type SecretMaterial,
} from "../ports";
import { withTemplateStorage } from "./claim-template";
import { readCredentials, secretsShown, tlsOf } from "./credentials";
import { ROOT, readUser } from "./etcd-user";
import { isMigrated, oldPods, withPodNames } from "./migration";
import { type Platform, platformOf } from "./platform";
import { Refusal } from "./refusal";
import { early, type Poll, type WaitOptions, waitFor } from "./wait";

/** Deadline of one call to one member, in milliseconds. */
export const CALL_DEADLINE_MS = 3000;

/**
 * One etcd cluster: its spec, its Kubernetes objects and its members.
 *
 * Every call uses the scheme of the stage on which the member's pod was started, never that of the spec: in the middle
 * of a rolling restart, members are on different stages.
 */
export class Cluster<P extends Ports = Ports> {
  readonly platform: Platform;
  private credentials: Promise<ClientCredentials> | undefined;
  private user: Promise<EtcdUser> | undefined;

  constructor(
    readonly ports: P,
    readonly spec: EtcdSpec,
    /** TLS settings with which the running members were rendered. They name the Secrets that the members mount. */
    readonly tls: MemberTls | undefined = spec.tls,
    /** The CAs to trust when calling the members, as PEM. Defaults to the cluster's trust bundle. */
    private readonly bundle?: string,
    /** Alarms that the update will disarm later, and that therefore do not fail the health check. */
    readonly tolerated: string[] = [],
  ) {
    this.platform = platformOf(ports, spec);
  }

  /** The same cluster; calls to its members trust this bundle. */
  trusting(bundle: string): Cluster<P> {
    return new Cluster(this.ports, this.spec, this.tls, bundle, this.tolerated);
  }

  tolerating(alarms: string[]): Cluster<P> {
    return new Cluster(this.ports, this.spec, this.tls, this.bundle, alarms);
  }

  /** The same cluster, with the storage and TLS settings of its live workload. */
  asRenderedIn(workload: LiveWorkload | undefined): Cluster<P> {
    const spec = withTemplateStorage(this.spec, workload);
    return new Cluster(this.ports, spec, workload && tlsOf(workload), undefined, this.tolerated);
  }

  /** The same members with a different spec. */
  withSpec(spec: EtcdSpec): Cluster<P> {
    return new Cluster(this.ports, spec, this.tls, this.bundle, this.tolerated);
  }

  /** The same cluster with a different number of members. */
  ofSize(replicas: number): Cluster<P> {
    if (replicas === this.spec.replicas) return this;
    const cluster = this.withSpec({ ...this.spec, replicas });
    cluster.credentials = this.credentials;
    cluster.user = this.user;
    return cluster;
  }

  /** Like `waitFor`. The deadline defaults to the step timeout. Example for `what`: `etcd-1 to be ready`. */
  wait<T>(
    code: FailureCode,
    what: string,
    look: Poll<T>,
    options: Partial<Omit<WaitOptions, "clock" | "code" | "what" | "show">> = {},
  ): Promise<T> {
    const deadlineMs = this.spec.rollout.stepTimeoutSeconds * 1000;
    const show = (line: string): void => this.ports.report.progress?.(line);
    return waitFor({ clock: this.ports.clock, deadlineMs, code, what, show, ...options }, look);
  }

  /** Retries an idempotent call until it succeeds. */
  retry<T>(what: string, call: () => Promise<T>): Promise<T> {
    return this.wait("ETCD_NO_ANSWER", what, async () => ({ done: await call() }));
  }

  /** Retries a read while the API server is unreachable. Only for updates: a preview fails instead. */
  despiteOutage<T>(read: () => Promise<T>): Promise<T> {
    return this.wait("ETCD_KUBE_UNREACHABLE", "the API server", async () => ({ done: await read() }), {
      only: "unreached",
    });
  }

  workload(): Promise<LiveWorkload | undefined> {
    return this.platform.members.workload(this.spec);
  }

  /**
   * The members' pods. During a change of `replicas`, the workload also has the pod of a member that is joining or has
   * left, which this method omits.
   */
  async pods(): Promise<LivePod[]> {
    return (await this.allPods()).filter(({ ordinal }) => ordinal < this.spec.replicas);
  }

  allPods(): Promise<LivePod[]> {
    return this.platform.members.pods(this.spec);
  }

  /** The pods of the StatefulSet named in `migrate`, until its members have left the cluster. */
  async oldPods(): Promise<LivePod[]> {
    if (!this.spec.migrate || !isOnKubernetes(this)) return [];
    const workload = await this.workload();
    return workload && isMigrated(workload, this.spec) ? [] : oldPods(this.ports.kube, this.spec);
  }

  /** An object in the cluster's namespace. */
  get(apiVersion: string, kind: string, name: string): Promise<KubeObject | undefined> {
    return this.platform.object(apiVersion, kind, name);
  }

  /** The certificate and key from a Secret in the cluster's namespace, or from a directory on the hosts. */
  secret(name: string): Promise<SecretMaterial | undefined> {
    return this.platform.certificates.leaf(this.spec, name);
  }

  /** Like `secret`, for one member. The result can differ between members only on hosts. */
  secretOf({ name: member }: Pick<LivePod, "name">, name: string): Promise<SecretMaterial | undefined> {
    if (!isOnHosts(this)) return this.secret(name);
    const others = hostNames(this.spec).filter((host) => host !== member);
    return this.ports.certificates.leafOnAll(name, others);
  }

  private podAddress({ name, uid, ordinal, host = memberHost(this.spec, ordinal) }: LivePod): PodAddress {
    return { namespace: this.spec.namespace, pod: name, uid, host };
  }

  async address(pod: LivePod): Promise<MemberAddress> {
    const scheme = clientScheme(stageOf(pod.currentAnnotations ?? pod.annotations));
    return {
      ...this.podAddress(pod),
      scheme,
      ...(scheme === "https" && { credentials: await this.loadCredentials() }),
      ...(this.signsIn && { user: this.withCertificate(await this.loadUser(this.spec.auth), scheme) }),
    };
  }

  /** If root's Secret has a new password, root's certificate lets an update that manages the users set it. */
  private withCertificate(user: EtcdUser | undefined, scheme: Scheme): EtcdUser | undefined {
    const namesUser = scheme === "https" && (this.tls?.client?.auth ?? "required") === "required";
    return user?.name === ROOT && namesUser && maintainsUsers(this.spec) ? { ...user, orCertificate: true } : user;
  }

  /** Whether calls to the members authenticate with a user and password. */
  get signsIn(): boolean {
    return this.spec.auth !== undefined || (isOnHosts(this) && this.ports.root !== undefined);
  }

  private async loadUser(auth: AuthSpec | undefined): Promise<EtcdUser | undefined> {
    if (isOnHosts(this)) return this.ports.root;
    if (isOnKubernetes(this)) this.user ??= readUser(this.ports, this.spec.namespace, auth!);
    return this.user?.catch((error: Error) => {
      this.user = undefined;
      // Without the user, no member can be queried. The `auth` check reports this as a `Refusal`.
      throw error instanceof Refusal ? new Failure("no-answer", error.message, { code: "ETCD_AUTH_FAILED" }) : error;
    });
  }

  /** The client certificate and the trust bundle. They are read from the cluster once, and kept in memory only. */
  async loadCredentials(): Promise<ClientCredentials> {
    this.credentials ??= readCredentials(this, this.tls, this.bundle);
    return this.credentials.catch((error: Error) => {
      this.forgetCredentials();
      throw isFailure(error, "invalid") ? new Failure("no-answer", error.message, { code: error.failureCode }) : error;
    });
  }

  /** Starts reading the credentials, which saves a round trip if the members turn out to need them. */
  prefetchCredentials(): void {
    if (this.tls) void early(this.loadCredentials());
  }

  /** This cluster, or `other` if it has already started reading the same credentials. */
  orPrefetched(other: Cluster<P>): Cluster<P> {
    const isSame = this.bundle === other.bundle && secretsShown(this.tls).join() === secretsShown(other.tls).join();
    return isSame && other.credentials ? other : this;
  }

  /** Makes the next call read the credentials again, for example after certificates were reissued. */
  forgetCredentials(): void {
    this.credentials = undefined;
  }

  /** The member list. It is a linearizable read, so it needs a quorum. */
  async members(pods: LivePod[]): Promise<Member[]> {
    const members = await this.askAny(pods, (address) => this.ports.etcd.memberList(address, CALL_DEADLINE_MS));
    return withPodNames(members, await this.oldPods());
  }

  setPeerUrls(pods: LivePod[], id: string, urls: string[]): Promise<void> {
    return this.askAny(pods, (address) => this.ports.etcd.updatePeerUrls(address, id, urls, CALL_DEADLINE_MS));
  }

  async alarms(pods: LivePod[]): Promise<string[]> {
    return this.askAny(pods, (address) => this.ports.etcd.alarms(address, CALL_DEADLINE_MS));
  }

  async storage(pod: LivePod): Promise<MemberStorage> {
    return this.ports.etcd.storage(await this.address(pod), CALL_DEADLINE_MS);
  }

  /** ID of the member that runs in a pod, even if the member does not serve clients. */
  identity(pod: LivePod): Promise<string> {
    return this.ports.etcd.identity(this.podAddress(pod), CALL_DEADLINE_MS);
  }

  peers(pod: LivePod): Promise<string[]> {
    return this.ports.etcd.peers(this.podAddress(pod), CALL_DEADLINE_MS);
  }

  roundTrips(pod: LivePod): Promise<Record<string, number>> {
    return this.ports.etcd.roundTrips(this.podAddress(pod), CALL_DEADLINE_MS);
  }

  publicStatus(pod: LivePod): Promise<PublicStatus> {
    return this.ports.etcd.publicStatus(this.podAddress(pod), CALL_DEADLINE_MS);
  }

  /** The certificate that a member serves on a port, as PEM. `shown`: the client credentials to present. */
  servedCertificate(pod: LivePod, port: number, shown: ClientCredentials | undefined): Promise<string> {
    return this.ports.etcd.servedCertificate(this.podAddress(pod), port, shown, CALL_DEADLINE_MS);
  }

  /** Opens the connections that later calls will need. Those calls report any failure. */
  connect(pods: LivePod[]): void {
    for (const pod of pods) void early(this.status(pod));
  }

  async status(pod: LivePod): Promise<MemberStatus> {
    return this.ports.etcd.status(await this.address(pod), CALL_DEADLINE_MS);
  }

  async versions(pod: LivePod): Promise<MemberVersions> {
    return this.ports.etcd.versions(await this.address(pod), CALL_DEADLINE_MS);
  }

  /**
   * Queries the ready members one at a time until one responds. Throws the last error if none does. In a migration,
   * only the old StatefulSet's members respond until the first new member has joined.
   */
  async askAny<T>(pods: LivePod[], ask: (address: MemberAddress) => Promise<T>): Promise<T> {
    let last: unknown;
    for (const find of [() => pods, () => this.oldPods()]) {
      for (const pod of (await find()).filter((candidate) => candidate.ready)) {
        try {
          return await ask(await this.address(pod));
        } catch (error) {
          last = expected(error, "no-answer");
        }
      }
    }
    throw last ?? new Failure("no-answer", `no member of ${this.spec.namespace}/${this.spec.name} is ready`);
  }
}

/** A cluster with access to the Kubernetes-only features. */
export type KubeCluster = Cluster<KubePorts>;

export function isOnKubernetes(cluster: Cluster): cluster is KubeCluster {
  return "kube" in cluster.ports;
}

export type HostsCluster = Cluster<HostsPorts>;

export function isOnHosts(cluster: Cluster): cluster is HostsCluster {
  return "hosts" in cluster.ports;
}

/**
 * Members on the `bridge` stage serve both http and https on the client port. Use http, because it needs no credentials
 * that could be missing.
 */
function clientScheme(stage: Stage | undefined): Scheme {
  return stage?.client === "tls" ? "https" : "http";
}
