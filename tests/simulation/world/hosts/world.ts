import { createHash } from "node:crypto";
import type { EtcdSpec } from "../../../../config";
import { trustBundleName } from "../../../../config";
import { claimName } from "../../../../engine/data";
import { PLAIN, stageOf, TRUST_BUNDLE_KEY } from "../../../../manifests";
import { frozen } from "../frozen";
import { type Pod, type PodTemplate, Workload } from "../pods";
import { World, type WorldOptions } from "../world";
import { Machine } from "./machine";

/** Time until systemd starts a service again that has ended by itself. */
const RESTART_MS = 5000;

interface HostEvents {
  evicting(name: string): void;
  deleting(kind: string, name: string): void;
}

/** Hosts instead of Kubernetes: the services are pods that nobody creates anew, and that find their files on the host. */
export class HostsWorld extends World {
  readonly machines: Machine[];

  constructor(
    spec: EtcdSpec,
    options: WorldOptions,
    private readonly watcher: HostEvents,
  ) {
    super(spec, options);
    this.machines = spec.hosts!.members.map(
      (place, ordinal) =>
        new Machine(
          this,
          place,
          ordinal,
          (name) => watcher.evicting(name),
          (kind, name) => watcher.deleting(kind, name),
        ),
    );
  }

  /** The digest of a file as `sha256sum` prints it. */
  digest(content: string): string {
    return createHash("sha256").update(content).digest("hex");
  }

  /** A member that is stopped has no service. */
  override get replicas(): number {
    return this.pods.length;
  }

  protected override createMissingPods(): void {}

  protected override start(pod: Pod): void {
    if (pod.phase === "waiting") this.machines[pod.ordinal]!.load(pod);
    if (pod.phase === "waiting" && this.volumes.isDetached(pod.ordinal))
      this.onEmptyStart(`there are two clusters: ${pod.name} starts on the data that was replaced`);
    super.start(pod);
  }

  /** The first start of a service. */
  install({ name, ordinal }: Machine): void {
    const template = { metadata: { annotations: {} }, spec: {} };
    const state = { phase: "waiting", ready: false, readyFrom: 0, files: {}, filesAt: 0 } as const;
    const pod: Pod = { name, ordinal, uid: "", revision: "", template, ...state };
    this.pods = [...this.pods, pod].sort((a, b) => a.ordinal - b.ordinal);
    this.startLater(pod, 0);
  }

  uninstall({ pod }: Machine): void {
    if (!pod) return;
    this.stop(pod);
    pod.phase = "terminating";
    this.turns.delete(pod);
    this.pods = this.pods.filter((other) => other !== pod);
  }

  /** On the engine's behalf. */
  deleteData({ name, ordinal }: Machine): void {
    const member = this.member({ ordinal });
    if (this.data.matters) this.watcher.deleting("PersistentVolumeClaim", claimName(this.spec, ordinal));
    else if (member?.begun) this.onEmptyStart(`the data of the member ${name} is deleted`);
    if (member?.begun) this.raft.lose(member);
    this.dropVolume(ordinal);
  }

  /** What a trial has left. */
  deleteCopy(name: string): void {
    this.watcher.deleting("PersistentVolumeClaim", name);
    this.dropVolume(this.volumes.ordinalOf(name));
  }

  /** `whole`: the machine is reimaged. Otherwise systemd tries to start the member on an empty disk. */
  loseDisk(machine: Machine, whole: boolean): void {
    if (whole) machine.reimage();
    else if (machine.pod) this.crash(machine.pod);
    const member = this.member(machine);
    if (member?.begun) this.raft.lose(member);
    this.dropVolume(machine.ordinal);
  }

  private dropVolume(ordinal: number): void {
    this.volumes.delete(ordinal);
    this.volumes.release(ordinal);
  }

  restart(pod: Pod): void {
    this.stop(pod);
    pod.phase = "terminating";
    this.startLater(pod, this.durations.between(50, 4000));
  }

  /** etcd ends by itself, and systemd starts it again. */
  crash(pod: Pod): void {
    if (pod.phase !== "running") return;
    this.machines[pod.ordinal]!.noteServing();
    this.stop(pod);
    pod.phase = "waiting";
    this.startLater(pod, RESTART_MS);
  }

  /** The machine is off, and then starts its services. */
  reboot(machine: Machine, offMs: number): void {
    machine.awayUntil = this.now() + offMs;
    machine.data.trial = undefined;
    machine.noteServing();
    const { pod } = machine;
    if (!pod) return;
    this.stop(pod);
    pod.phase = "waiting";
    this.startLater(pod, offMs);
  }

  /** Whatever was to start the service earlier no longer does. */
  private startLater(pod: Pod, ms: number): void {
    const turn = (this.turns.get(pod) ?? 0) + 1;
    this.turns.set(pod, turn);
    this.timeline.after(ms + this.durations.between(100, 2000), () => {
      if (this.turns.get(pod) !== turn) return;
      pod.phase = "waiting";
      this.start(pod);
    });
  }

  private readonly turns = new WeakMap<Pod, number>();

  /** The next service file of a host stands for the workload's template. The first one makes the cluster. */
  noteTemplate(template: PodTemplate, revision: string): void {
    if (this.workload?.observed.revision === revision) return;
    const { replicas } = this.spec;
    const object = frozen({
      apiVersion: "pulumi-etcd/v1",
      kind: "HostSet",
      metadata: { name: this.spec.name },
      spec: { replicas, template },
    });
    this.workload ??= new Workload(object);
    this.workload.object = object;
    this.workload.observed = { generation: 1, template, revision };
    const stage = stageOf(template.metadata.annotations) ?? PLAIN;
    if (this.raft.members.length === 0) this.raft.bootstrap(stage.peer === "tls" ? "https" : "http");
  }

  /** Clients read the trust bundle of any host, so they can rely only on the CAs that all hosts have. */
  noteBundle(): void {
    const name = trustBundleName(this.spec);
    const [first = "", ...others] = this.machines.map(({ bundle }) => bundle);
    const blocks = first.match(/-----BEGIN[\s\S]*?-----END CERTIFICATE-----\n?/g) ?? [];
    const common = blocks.filter((block) => others.every((bundle) => bundle.includes(block.trim())));
    if (common.length === 0) this.configMaps.delete(name);
    else {
      const data = { [TRUST_BUNDLE_KEY]: common.join("") };
      this.configMaps.set(name, frozen({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data }));
    }
  }
}
