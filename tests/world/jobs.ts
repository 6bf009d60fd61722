import { backupJobName, memberName } from "../../config";
import { DATA_VOLUME, type KubeObject, PLAIN, stageOf } from "../../manifests";
import { frozen } from "./frozen";
import type { PodTemplate } from "./pods";
import { TrialEtcd } from "./trial";
import type { World } from "./world";

/** The Jobs that take and restore snapshots. */
export class Jobs {
  private readonly all = new Map<string, KubeObject>();
  /** The status of their pods. */
  private readonly statuses = new Map<string, object>();
  /** The snapshot or claim from which the data on a claim comes. */
  private readonly origins = new Map<string, string>();
  /** Whether they fail. */
  fail = false;
  /** Whether a snapshot of the present data was taken. */
  isSaved = false;
  /** The snapshot or claim whose data the first member has got last. */
  restored: string | undefined;
  /** The etcd in the pod of a trial. */
  trial: TrialEtcd | undefined;

  constructor(private readonly world: World) {}

  get(name: string): KubeObject | undefined {
    return this.all.get(name);
  }

  /** The one that takes a snapshot before an update. */
  get before(): KubeObject | undefined {
    return this.get(backupJobName(this.world.spec));
  }

  pods(): KubeObject[] {
    return [...this.all].map(([name, { metadata }]) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `${name}-pod`, labels: { "job-name": name }, annotations: metadata.annotations },
      spec: {},
      status: this.statuses.get(name),
    }));
  }

  /** A Job has done its work, or has failed, after a while. That of a trial runs until it is deleted. */
  start(job: KubeObject): void {
    const { name } = job.metadata;
    this.all.set(name, job);
    this.world.timeline.after(5000, () => {
      if (this.all.get(name) !== job) return;
      if (podOf(job).containers?.[0]?.name === "etcd") return this.try(job);
      if (!this.fail) this.finish(job);
      const type = this.fail ? "Failed" : "Complete";
      const ended = !this.fail && { completionTime: new Date(this.world.now()).toISOString() };
      const message = this.fail ? "Job has reached the specified backoff limit" : "";
      this.all.set(name, frozen({ ...job, status: { ...ended, conditions: [{ type, status: "True", message }] } }));
    });
  }

  private try(job: KubeObject): void {
    const { name } = job.metadata;
    const { volumes, raft } = this.world;
    const file = podOf(job).initContainers!.find((each) => each.name === "restore")!.args![2]!;
    const snapshot = /[^/]+\.db$/.exec(file)?.[0];
    const origin = snapshot ?? claimOf(job, "source")!;
    const data = snapshot ?? volumes.dataOf(origin);
    if (this.fail || data === undefined) {
      const message = snapshot ? "Error: expected sha256 [1], got [2]" : "Error: no such file or directory";
      const state = { terminated: { exitCode: 1, message } };
      this.statuses.set(name, { initContainerStatuses: [{ name: "restore", state }] });
      return;
    }
    const target = claimOf(job, DATA_VOLUME);
    if (target) volumes.copy(target, data);
    if (target) this.origins.set(target, origin);
    this.trial = new TrialEtcd(`${name}-pod`, BigInt(raft.members.find(({ id }) => id === data)?.stored ?? 2));
    this.statuses.set(name, { containerStatuses: [{ name: "etcd", state: { running: {} } }] });
  }

  private finish(job: KubeObject): void {
    if (job === this.before) this.isSaved = true;
    if (podOf(job).containers?.[0]?.name === "restore") this.write(claimOf(job, "source")!);
  }

  private write(source: string): void {
    const { pods, raft, spec, volumes, workload } = this.world;
    if (pods.length > 0) this.world.onEmptyStart("data is written while members run");
    if (!volumes.dataOf(source)) this.world.onEmptyStart("a cluster continues without any data");
    this.restored = this.origins.get(source);
    const stage = stageOf(workload!.object.spec.template.metadata.annotations) ?? PLAIN;
    volumes.copy(`${DATA_VOLUME}-${memberName(spec, 0)}`, raft.restore(stage.peer === "tls" ? "https" : "http").id);
  }

  delete(name: string): void {
    this.all.delete(name);
    this.statuses.delete(name);
    if (this.trial?.pod === `${name}-pod`) this.trial = undefined;
    this.world.volumes.releaseAll();
  }

  /** Names of the claims that their pods have: also a pod that has ended keeps them, until its Job is deleted. */
  claims(): string[] {
    return [...this.all.values()].flatMap((job) =>
      (podOf(job).volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []),
    );
  }
}

function podOf(job: KubeObject): PodTemplate["spec"] {
  return (job as unknown as { spec: { template: PodTemplate } }).spec.template.spec;
}

function claimOf(job: KubeObject, volume: string): string | undefined {
  return podOf(job).volumes?.find(({ name }) => name === volume)?.persistentVolumeClaim?.claimName;
}
