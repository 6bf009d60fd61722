import { bootstrapName, type EtcdSpec, memberName } from "../../../config";
import type { WorkloadEvent } from "../../../engine/ports";
import { type KubeObject, PLAIN, stageOf } from "../../../manifests";
import { SimulatedAccounts } from "./accounts";
import { CertManager } from "./cert-manager";
import { Clients } from "./clients";
import { LiveData } from "./data/live";
import { Snapshots } from "./data/snapshots";
import { Databases } from "./databases";
import { probe, refusesToStart, runEtcd } from "./etcd-container";
import { Founding } from "./founding";
import { frozen } from "./frozen";
import { nextGivenRenewal, renewGiven } from "./given";
import { Jobs } from "./jobs";
import { KUBELET_SYNC_MS, Kubelet } from "./kubelet";
import { accepts, acceptsClient, nextTurnOf } from "./leaves";
import { Network } from "./network";
import { OldSet } from "./old-set";
import { PeerMetrics } from "./peer-metrics";
import { People } from "./people";
import { type Pod, secretsOf, Workload } from "./pods";
import { Raft, type RaftMember } from "./raft";
import { Room } from "./room";
import { BEGINNING, Durations, Timeline } from "./timeline";
import { Volumes } from "./volumes";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** Longer than anything that goes wrong by itself, or is on its way. */
const COME_TO_REST_MS = 5 * 60_000;

export interface WorldOptions {
  /** Shares in percent that decide how long everything takes, and who is elected. */
  durations?: number[];
  /** Whether evictions are held back by the PodDisruptionBudget that the program makes. */
  budget?: boolean;
  /** Ordinal of the one member that is a learner: it follows, and its vote does not count. */
  learner?: number | undefined;
  /** Number of members that somebody else's StatefulSet runs. The cluster is to take them over. */
  old?: number;
  /** The CA of their certificates. Absent: they have no TLS. */
  oldCa?: string;
}

/** One Kubernetes cluster with one etcd cluster in it, in virtual time. */
export class World {
  readonly timeline: Timeline;
  readonly durations: Durations;
  readonly raft: Raft;
  readonly network: Network;
  readonly certManager: CertManager;
  readonly kubelet = new Kubelet(this);
  readonly volumes = new Volumes(this);
  readonly founding = new Founding(this);
  readonly jobs = new Jobs(this);
  readonly accounts = new SimulatedAccounts();
  readonly databases = new Databases(this);
  readonly data = new LiveData(this);
  readonly snapshots = new Snapshots(this);
  readonly clients = new Clients(this);
  readonly room = new Room(this);
  readonly peerMetrics = new PeerMetrics(this);
  readonly people = new People(this);
  readonly configMaps = new Map<string, KubeObject>();
  /** Names the update that may change the cluster. */
  lease: KubeObject | undefined;
  /** The user of etcd's own authentication, with the role root; absent while that is off. */
  etcdUser?: { name: string; password: string };
  /** Secrets that are not of a certificate. */
  readonly secrets = new Map<string, KubeObject>();
  /** What the user of the kubeconfig may not do, such as `create pods/eviction`. */
  readonly forbidden = new Set<string>();
  readonly served = new Set([
    "apps/v1 StatefulSet",
    "apps.k8s.appscode.com/v1 PetSet",
    "cert-manager.io/v1 Certificate",
  ]);
  /** cert-manager's CertificateRequests, as far as a test has put any here. */
  readonly requests: KubeObject[] = [];
  /** Services, PersistentVolumeClaims, CronJobs and StorageClasses, as far as a test has put any here, such as `Service/db`. */
  readonly surroundings = new Map<string, KubeObject>();
  /** Events of the workload. */
  readonly events: WorkloadEvent[] = [];
  /** Pods that are no members. */
  readonly otherPods: KubeObject[] = [];
  /** Issuers in other namespaces. */
  readonly issuersElsewhere: { name: string; namespace: string }[] = [];
  readonly budget: boolean;
  private readonly learner: number | undefined;
  readonly old: OldSet | undefined;
  workload: Workload | undefined;
  hadWorkload = false;
  pods: Pod[] = [];
  /** The minor release of Kubernetes. */
  release = 37;
  /** Evictions are refused until then, as if other pods used the budget up. */
  evictionsBlockedUntil = 0;
  /** By how much the operator's wall clock is ahead, in milliseconds. */
  clockOffset = 0;
  /** The next pod that starts takes this much longer to become ready. */
  extraReadinessMs = 0;
  /** When something last happened that the engine did not do. */
  disturbedAt: number | undefined;
  /** Whether a schedule changes versions: only then is being asked for them a call like any other. */
  versionsMatter = false;
  /** Called when a member is started on a version that its data or the cluster does not bear. */
  onWrongStart: (what: string) => void = () => {};
  /** Called when a member whose volume was lost begins a cluster, or takes its old place, with an empty one. */
  onEmptyStart: (what: string) => void = () => {};
  /** Called when somebody deletes the only leaf that members could start with, and nobody can issue another of its CA. */
  onLostLeaf: () => void = () => {};
  /** Called when a pod of somebody else's StatefulSet is deleted whose member is still in the cluster. */
  onOldStopped: (name: string) => void = () => {};
  /** Called before a member is removed from the cluster. */
  onRemoving: (id: string) => void = () => {};
  /** For how long a deleted pod's etcd keeps its clients and its metrics port after it has closed its client port. */
  shutdownMs = 0;
  /** Called after everything that happens. */
  onStep: () => void = () => {};
  private uid = 1;
  private readonly creating = new Set<number>();

  constructor(
    readonly spec: EtcdSpec,
    { durations = [], budget = true, learner, old, oldCa }: WorldOptions = {},
  ) {
    this.timeline = new Timeline(() => this.tick());
    this.durations = new Durations(durations);
    const handshakes = {
      accepted: (bundle: string, leaf: string | undefined) => accepts(bundle, leaf, this.now()),
      acceptedAsClient: (bundle: string, leaf: string | undefined) => acceptsClient(bundle, leaf, this.now()),
      unchangedUntil: (leaf: string | undefined) => nextTurnOf(leaf, this.now()),
    };
    this.network = new Network(this.timeline, () => this.raft.changed());
    this.raft = new Raft(spec, handshakes, this.durations, this.network);
    this.certManager = new CertManager(
      (run, atLeastMs = 0) => this.timeline.after(Math.max(atLeastMs, this.durations.between(50, 3000)), run),
      () => this.now(),
    );
    // A Secret that somebody has deleted stays away then, and no member can start.
    this.certManager.onFailure = (secretName) => {
      const isMounted = this.pods.some(({ template }) => secretsOf(template).includes(secretName));
      if (isMounted && !this.certManager.secrets.has(secretName)) this.onLostLeaf();
    };
    this.budget = budget;
    this.learner = learner;
    this.old = old === undefined ? undefined : new OldSet(this, old, oldCa);
  }

  now(): number {
    return this.timeline.now();
  }

  /** Number of pods that the workload asks for. */
  get replicas(): number {
    return this.workload?.object.spec.replicas ?? 0;
  }

  /** As the operator's machine shows it. */
  wallClock(): number {
    return this.now() + this.clockOffset;
  }

  member(pod: Pick<Pod, "ordinal">): RaftMember | undefined {
    return this.raft.members.find((member) => member.ordinal === pod.ordinal);
  }

  /** Whether a member takes part and answers clients. */
  available(member: RaftMember): boolean {
    const { process } = member;
    return process !== undefined && this.now() >= process.servingFrom && this.raft.leaderSeenBy(member) !== undefined;
  }

  applyWorkload(object: KubeObject): void {
    if (!this.workload) {
      this.workload = new Workload(frozen(object));
      this.founding.since = this.now();
      this.hadWorkload = true;
      const stage = stageOf(this.workload.observed.template.metadata.annotations) ?? PLAIN;
      // A cluster that comes back finds its data on its volumes.
      if (this.raft.members.length === 0 && this.replicas > 0)
        this.raft.bootstrap(stage.peer === "tls" ? "https" : "http", this.learner);
      return;
    }
    const { workload } = this;
    workload.applied = object;
    workload.edited = false;
    workload.annotated = false;
    workload.known = false;
    this.changeWorkload(object);
  }

  changeWorkload(object: KubeObject): void {
    const { workload } = this;
    if (workload?.apply(frozen(object))) {
      this.timeline.after(this.durations.between(10, 1500), () => workload.observe());
    }
  }

  /** The member stops answering at once, and the pod object ends a little later; the controller then makes another. */
  deletePod(pod: Pod): void {
    if (pod.ready && this.shutdownMs > 0) {
      pod.isStopping = true;
      this.timeline.after(this.shutdownMs, () => delete pod.isStopping);
    }
    this.stop(pod);
    pod.phase = "terminating";
    this.network.podDeleted(pod.ordinal);
    this.timeline.after(this.shutdownMs + this.durations.between(50, 4000), () => {
      this.pods = this.pods.filter((other) => other !== pod);
      this.volumes.release(pod.ordinal);
    });
  }

  /** The container ends and is started again in the same pod. */
  crashContainer(pod: Pod): void {
    if (pod.phase !== "running") return;
    this.stop(pod);
    pod.phase = "waiting";
    this.timeline.after(this.durations.between(200, 5000), () => this.start(pod));
  }

  protected stop(pod: Pod): void {
    const member = this.member(pod);
    if (member) member.process = undefined;
    this.raft.changed();
    pod.ready = false;
  }

  private tick(): void {
    this.createMissingPods();
    this.raft.tick(this.now());
    for (const pod of this.pods) {
      if (pod.phase === "running" && this.now() - pod.filesAt >= KUBELET_SYNC_MS) this.kubelet.refreshFiles(pod);
      probe(this, pod);
    }
    for (const application of this.clients.applications) application.tick();
    this.onStep();
  }

  /** The workload's controller creates and deletes pods until there are as many as it asks for. */
  protected createMissingPods(): void {
    for (const pod of this.pods) if (pod.ordinal >= this.replicas && pod.phase !== "terminating") this.deletePod(pod);
    for (let ordinal = 0; ordinal < this.replicas; ordinal++) {
      if (this.creating.has(ordinal) || this.pods.some((pod) => pod.ordinal === ordinal)) continue;
      this.creating.add(ordinal);
      this.timeline.after(this.durations.between(50, 1000), () => {
        this.creating.delete(ordinal);
        this.create(ordinal);
      });
    }
  }

  private create(ordinal: number): void {
    if (!this.workload || ordinal >= this.replicas) return;
    // A pod that stays Pending is as good as none.
    if (this.room.refusal() || !this.volumes.claim(ordinal)) return;
    const { template, revision } = this.workload.observed;
    const name = memberName(this.spec, ordinal);
    const uid = `uid-${this.uid++}`;
    const pod: Pod = {
      name,
      ordinal,
      uid,
      createdAt: this.now(),
      revision,
      template,
      phase: "waiting",
      ready: false,
      readyFrom: 0,
      files: {},
      filesAt: 0,
    };
    this.pods.push(pod);
    this.pods.sort((a, b) => a.ordinal - b.ordinal);
    this.timeline.after(this.durations.between(100, 2000), () => this.start(pod));
  }

  protected start(pod: Pod): void {
    if (pod.phase !== "waiting") return;
    const missing = this.kubelet.missingVolumes(pod.template);
    const trouble = missing ? `ContainerCreating: ${missing} not found` : refusesToStart(this, pod);
    const member = this.member(pod);
    if (trouble !== undefined || !member) {
      if (trouble !== undefined) pod.trouble = trouble;
      this.timeline.after(1000, () => this.start(pod));
      return;
    }
    runEtcd(this, pod, member);
  }

  /** A node and its volume are gone, unless that could cost acknowledged writes. */
  loseVolume(pod: Pod): void {
    const member = this.member(pod);
    if (member && !this.isReplacing() && this.raft.canLose(member)) this.loseNode(pod);
  }

  /** The pod comes back on an empty volume. */
  loseNode(pod: Pod): void {
    const member = this.member(pod);
    this.deletePod(pod);
    this.volumes.delete(pod.ordinal);
    if (member?.begun) this.raft.lose(member);
  }

  /**
   * What lets a replaced member in would let in any other without data: docs/recovery.md says how long that is so. While
   * an update adds a member, the others are not named.
   */
  private isReplacing(): boolean {
    const data = this.configMaps.get(bootstrapName(this.spec))?.data as Record<string, string> | undefined;
    const { ETCD_INITIAL_CLUSTER: list = "", ETCD_INITIAL_CLUSTER_STATE: state } = data ?? {};
    return state === "existing" && list.includes(`${memberName(this.spec, 0)}=`) && !list.includes("//127.0.0.1:");
  }

  /**
   * So many days in which nobody runs an update, and nothing goes wrong: cert-manager renews what is its own, and whoever
   * maintains given Secrets does so as well. The kubelets have brought all of it to the pods in the end.
   */
  passTime(days: number): void {
    const { timeline, certManager } = this;
    timeline.advance(COME_TO_REST_MS);
    const end = this.now() + days * DAY_MS;
    for (let due = 0; due < end;) {
      due = certManager.nextRenewal(Math.min(end, nextGivenRenewal(this)));
      this.skipTo(due);
      certManager.issuersTime = BEGINNING + Math.floor((due - BEGINNING) / HOUR_MS) * HOUR_MS;
      const { written } = certManager;
      certManager.renewDue();
      renewGiven(this);
      // Members have had one leaf after the other: none of them has run out.
      if (certManager.written !== written) this.kubelet.refreshAll();
      timeline.advance(2 * KUBELET_SYNC_MS);
    }
  }

  private skipTo(moment: number): void {
    this.raft.lastCommitAt += Math.max(0, moment - this.now());
    this.timeline.skipTo(moment);
  }
}
