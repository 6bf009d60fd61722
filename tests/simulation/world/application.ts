import { trustBundleName } from "../../../config";
import type { KubeObject } from "../../../manifests";
import { frozen } from "./frozen";
import { KUBELET_SYNC_MS } from "./kubelet";
import { bundleOf, type PodTemplate, secretsOf } from "./pods";
import { timestamp } from "./timeline";
import type { World } from "./world";

/** `Deployment` starts a new pod before it stops an old one. `Recreate` is a Deployment with that strategy. */
export const SHAPES = ["Deployment", "Recreate", "StatefulSet", "DaemonSet"] as const;
export type Shape = (typeof SHAPES)[number];

export const kindOf = (shape: Shape): string => (shape === "Recreate" ? "Deployment" : shape);

/** What a client connects with. */
export interface ClientFiles {
  leaf: string;
  bundle: string;
}

export interface ClientPod {
  name: string;
  uid: string;
  template: PodTemplate;
  createdAt: number;
  isBroken: boolean;
  isTerminating?: boolean;
  /** Whether a kubelet whose watch lags has given the new pod a certificate that its Secret no longer had. */
  isMisled?: boolean;
  files?: ClientFiles & { at: number };
  startsAt: number;
  process?: (ClientFiles & { startedAt: number; readyAt: number }) | undefined;
}

/** A workload with its controller. Its program reads the certificate and the trust bundle once, when it starts. */
export class Application {
  pods: ClientPod[] = [];
  /** Whether the pods that are created from now on never become ready. */
  isBroken = false;
  /** Further fields of its spec. */
  settings: Record<string, unknown> = {};
  /** One for each generation. */
  private readonly templates: PodTemplate[] = [];
  private observed = 1;
  private made = 0;
  private wasMended = false;

  constructor(
    private readonly world: World,
    readonly name: string,
    readonly shape: Shape,
    secretName: string,
    private readonly replicas = 2,
    /** Whether it takes `ca.crt` from the Secret of its certificate instead. */
    public readsCaFile = false,
  ) {
    this.mount(secretName);
  }

  get restarts(): number {
    return this.templates.length - 1;
  }

  get template(): PodTemplate {
    return this.templates.at(-1)!;
  }

  mount(secretName: string): void {
    const bundle = this.readsCaFile ? [] : [{ configMap: { name: trustBundleName(this.world.spec) } }];
    const volumes = [{ secret: { secretName } }, ...bundle];
    this.change({ metadata: this.templates.at(-1)?.metadata ?? { annotations: {} }, spec: { volumes } });
  }

  change(template: PodTemplate): void {
    if (JSON.stringify(template) === JSON.stringify(this.template)) return;
    this.templates.push(frozen(template));
    this.world.timeline.after(this.world.durations.between(10, 1500), () => {
      this.observed = this.templates.length;
    });
  }

  /** The annotations of other field managers stay. */
  patch({ spec }: KubeObject): void {
    const { metadata } = (spec as { template: PodTemplate }).template;
    const annotations = { ...this.template.metadata.annotations, ...metadata.annotations };
    this.change({ ...this.template, metadata: { ...metadata, annotations } });
  }

  /** Whether it is finishing a rollout that a fault had held up. */
  get isCatchingUp(): boolean {
    return this.wasMended && !this.isBroken && this.pods.some(({ template }) => template !== this.template);
  }

  mend(): void {
    this.wasMended = true;
    for (const each of [this, ...this.pods]) each.isBroken = false;
  }

  /** The container starts again, with the files that the pod has by then. */
  crash(pod: ClientPod): void {
    pod.process = undefined;
    pod.startsAt = this.world.now() + this.world.durations.between(200, 10_000);
  }

  /** A ReplicaSet replaces the pod from its own template, even if that is not the newest. */
  evict(pod: ClientPod): void {
    if (pod.isTerminating) return;
    this.delete(pod);
    if (kindOf(this.shape) === "Deployment") this.create(pod.template);
  }

  /** The files of a deleted object stay. */
  refreshFiles(pod: ClientPod): void {
    const { kubelet, certManager, spec } = this.world;
    const { secrets, configMaps } = kubelet.view;
    const secretName = secretsOf(pod.template)[0]!;
    const leaf = secrets.get(secretName)?.certificate ?? pod.files?.leaf;
    const cas = this.readsCaFile ? secrets.get(secretName)?.ca : bundleOf(configMaps.get(trustBundleName(spec)));
    const bundle = cas || pod.files?.bundle;
    if (!leaf || !bundle) return;
    pod.isMisled ??= leaf !== certManager.secrets.get(secretName)?.certificate;
    pod.files = { leaf, bundle, at: this.world.now() };
  }

  tick(): void {
    const now = this.world.now();
    this.reconcile();
    for (const pod of this.pods) {
      if (!pod.files || now - pod.files.at >= KUBELET_SYNC_MS) this.refreshFiles(pod);
      if (pod.files && !pod.process && !pod.isTerminating && now >= pod.startsAt)
        pod.process = { ...pod.files, startedAt: now, readyAt: now + this.world.durations.between(100, 8000) };
    }
  }

  private reconcile(): void {
    const { pods, replicas, shape } = this;
    const template = this.templates[this.observed - 1]!;
    const active = pods.filter(({ isTerminating }) => !isTerminating);
    const old = active.filter((pod) => pod.template !== template);
    if (old.length === 0 && active.length === replicas) return;
    const ready = active.filter((pod) => this.isReady(pod)).length;
    const failing = old.find((pod) => !this.isReady(pod));
    if (shape === "Deployment") {
      const starting = active.filter((pod) => pod.template === template && !this.isReady(pod)).length;
      if (active.length <= replicas) this.create(template);
      else if (active.length - starting > replicas) this.delete(failing ?? old[0]!);
    } else if (shape === "Recreate") {
      for (const pod of old) this.delete(pod);
      if (pods.every((pod) => pod.template === template)) this.create(template);
    } else if (pods.length < replicas) {
      if (shape === "DaemonSet" || ready === pods.length) this.create(template);
    } else if (ready === replicas) this.delete(old.at(-1)!);
    else if (shape === "DaemonSet" && failing) this.delete(failing);
  }

  private isReady({ process, isBroken }: ClientPod): boolean {
    return !isBroken && process !== undefined && process.readyAt <= this.world.now();
  }

  private create(template: PodTemplate): void {
    const [name, createdAt] = [`${this.name}-${this.made++}`, this.world.now()];
    const startsAt = createdAt + this.world.durations.between(100, 5000);
    this.pods.push({ name, uid: name, template, createdAt, startsAt, isBroken: this.isBroken });
  }

  /** The process may open connections until the end of its grace period. */
  private delete(pod: ClientPod): void {
    pod.isTerminating = true;
    this.world.timeline.after(this.world.durations.between(1000, 30_000), () => {
      this.pods = this.pods.filter((other) => other !== pod);
    });
  }

  object(): KubeObject {
    const { name, shape, replicas, template, observed } = this;
    const active = this.pods.filter(({ isTerminating }) => !isTerminating);
    const updated = active.filter((pod) => pod.template === this.templates[observed - 1]).length;
    const available = active.filter((pod) => this.isReady(pod)).length;
    const counts =
      shape === "DaemonSet"
        ? { desiredNumberScheduled: replicas, updatedNumberScheduled: updated, numberAvailable: available }
        : { replicas: active.length, updatedReplicas: updated, availableReplicas: available };
    const metadata = { name, generation: this.templates.length };
    const spec = { ...(shape !== "DaemonSet" && { replicas }), template, ...this.settings };
    const status = { observedGeneration: observed, ...counts };
    return { apiVersion: "apps/v1", kind: kindOf(shape), metadata, spec, status };
  }

  podObject(pod: ClientPod): KubeObject {
    const { name, uid, template, process } = pod;
    const [kind, hash] = [kindOf(this.shape), `h${this.templates.indexOf(template)}`];
    const owner =
      kind === "Deployment" ? { kind: "ReplicaSet", name: `${this.name}-${hash}` } : { kind, name: this.name };
    const metadata = {
      ...template.metadata,
      name,
      uid,
      labels: { "pod-template-hash": hash },
      ownerReferences: [{ ...owner, controller: true }],
      creationTimestamp: timestamp(pod.createdAt),
      ...(pod.isTerminating && { deletionTimestamp: timestamp(this.world.now()) }),
    };
    const state = process
      ? { running: { startedAt: timestamp(process.startedAt) } }
      : { waiting: { reason: "ContainerCreating" } };
    const conditions = [{ type: "Ready", status: this.isReady(pod) ? "True" : "False" }];
    const status = { conditions, containerStatuses: [{ name: "main", state }] };
    return { apiVersion: "v1", kind: "Pod", metadata, spec: template.spec, status };
  }
}
