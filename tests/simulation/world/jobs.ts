import { backupJobName, isNewerMinor, memberName, minorOf } from "../../../config";
import { versionInTag } from "../../../config/rules";
import { DATA_VOLUME, type KubeObject } from "../../../manifests";
import type { Content } from "./data/content";
import { frozen } from "./frozen";
import type { Container, PodTemplate } from "./pods";
import { TrialEtcd } from "./trial";
import type { World } from "./world";

/** The Jobs that take and restore snapshots. */
export class Jobs {
  private readonly all = new Map<string, KubeObject>();
  /** The status of their pods. */
  private readonly statuses = new Map<string, object>();
  /** Whether they fail. */
  fail = false;
  /** The etcd in the pod of a trial. */
  trial: TrialEtcd | undefined;
  /** The etcds on the volumes of stopped members, by pod. */
  readonly readers = new Map<string, TrialEtcd>();
  /** Whether no node can mount these claims at once. */
  isUnschedulable = (_claims: string[]): boolean => false;

  constructor(private readonly world: World) {}

  get(name: string): KubeObject | undefined {
    return this.all.get(name);
  }

  /** The one that takes a snapshot before an update. */
  get before(): KubeObject | undefined {
    return this.get(backupJobName(this.world.spec));
  }

  /** The snapshot or claim whose data the first member has got last. */
  get restored(): string | undefined {
    return this.world.data.base.origin;
  }

  /** Whether a Job still has to read this snapshot. */
  reads(snapshot: string): boolean {
    return [...this.all].some(([name, job]) => !job.status && !this.statuses.has(name) && sourceOf(job) === snapshot);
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

  /** A Job has done its work, or has failed, after a while. An etcd, as that of a trial, runs until it is deleted. */
  start(job: KubeObject): void {
    const { name } = job.metadata;
    this.all.set(name, job);
    const startedAt = this.world.now();
    const isStuck = this.isUnschedulable(claimsOf(job));
    if (isStuck || claimOf(job, "snapshots"))
      this.statuses.set(name, { conditions: [{ type: "PodScheduled", status: isStuck ? "False" : "True" }] });
    if (isStuck) return;
    this.world.timeline.after(5000, () => {
      if (this.all.get(name) !== job) return;
      if (podOf(job).containers?.[0]?.name === "etcd") return restorationOf(job) ? this.try(job) : this.replay(job);
      if (podOf(job).containers?.[0]?.readinessProbe && !this.fail)
        return void this.statuses.set(name, {
          containerStatuses: [{ name: "probe", ready: true, state: { running: {} } }],
        });
      const failed = this.fail || !this.finish(job, startedAt);
      const type = failed ? "Failed" : "Complete";
      const ended = !failed && { completionTime: new Date(this.world.now()).toISOString() };
      const message = failed ? "Job has reached the specified backoff limit" : "";
      this.all.set(name, frozen({ ...job, status: { ...ended, conditions: [{ type, status: "True", message }] } }));
    });
  }

  private try(job: KubeObject): void {
    const { name } = job.metadata;
    const content = this.read(job);
    if (!content) return;
    const minor = minorOf(this.versionOf(job));
    if (isNewerMinor(content.storage, minor)) {
      this.exit(job, "etcd", `version "${content.storage}.0" is not supported`);
      return;
    }
    content.storage = minor;
    const target = claimOf(job, DATA_VOLUME);
    if (target) this.world.volumes.copy(target, content);
    this.trial = new TrialEtcd(`${name}-pod`, content);
    this.statuses.set(name, { containerStatuses: [{ name: "etcd", state: { running: {} } }] });
  }

  private replay(job: KubeObject): undefined {
    const { volumes, pods } = this.world;
    const { name } = job.metadata;
    const claim = claimOf(job, DATA_VOLUME)!;
    if (pods.some(({ ordinal }) => ordinal === volumes.ordinalOf(claim)))
      this.world.onEmptyStart(`${claim} is read while its member runs`);
    const content = volumes.replay(claim);
    if (!content || content.damaged)
      return this.exit(job, "etcd", content ? "invalid database" : "cannot fetch cluster info from peer urls");
    this.readers.set(`${name}-pod`, new TrialEtcd(`${name}-pod`, content));
    this.statuses.set(name, { containerStatuses: [{ name: "etcd", state: { running: {} } }] });
  }

  /** The copy that `etcdutl snapshot restore` makes; undefined if it fails. */
  private read(job: KubeObject): Content | undefined {
    const { snapshots, volumes } = this.world;
    const source = sourceOf(job)!;
    const isFile = source.endsWith(".db");
    const content = isFile ? snapshots.read(source) : volumes.database(source);
    if (!content && isFile) return this.exit(job, "fetch", `there is no snapshot ${source}`);
    if (!content) return this.exit(job, "restore", "no such file or directory");
    if (content.damaged || this.fail)
      return this.exit(job, "restore", isFile ? "expected sha256 [1], got [2]" : "invalid database");
    const room = volumes.bytesOf(claimOf(job, DATA_VOLUME));
    if (content.size + content.waste > room) return this.exit(job, "restore", "no space left on device");
    const revision = content.revision + Number(flagOf(job, "bump-revision") ?? 0);
    return { ...content, revision, applied: 0, origin: isFile ? source : (content.origin ?? source) };
  }

  private exit(job: KubeObject, container: string, reason: string): undefined {
    const state = { terminated: { exitCode: 1, message: `Error: ${reason}` } };
    this.statuses.set(job.metadata.name, { initContainerStatuses: [{ name: container, state }] });
  }

  private versionOf(job: KubeObject): string {
    return versionInTag(restorationOf(job)?.image) ?? this.world.spec.version;
  }

  /** Returns whether the Job succeeds. One that the world does not know does. */
  private finish(job: KubeObject, startedAt: number): boolean {
    if (job === this.before) return this.save(job, startedAt, this.world.snapshots.take());
    if (podOf(job).initContainers?.[0]?.name === "copy")
      return this.save(job, startedAt, this.world.volumes.database(claimOf(job, "source")!));
    return restorationOf(job) ? this.write(job) : true;
  }

  private save(job: KubeObject, at: number, content: Content | undefined): boolean {
    const { snapshots } = this.world;
    if (content) snapshots.saved = { name: snapshots.store(content, podOf(job).containers![0]!), at };
    return content !== undefined;
  }

  private write(job: KubeObject): boolean {
    const { pods, spec, volumes, data } = this.world;
    if (pods.length > 0) this.world.onEmptyStart("data is written while members run");
    const target = claimOf(job, DATA_VOLUME)!;
    const content = volumes.dataOf(target) ? this.exit(job, "restore", "data-dir not empty") : this.read(job);
    if (!content) return false;
    data.clusterTokens.push(flagOf(job, "initial-cluster-token") ?? "");
    if (target === `${DATA_VOLUME}-${memberName(spec, 0)}`) data.begin(content, this.versionOf(job));
    else volumes.copy(target, content);
    return true;
  }

  delete(name: string): void {
    this.all.delete(name);
    this.statuses.delete(name);
    if (this.trial?.pod === `${name}-pod`) this.trial = undefined;
    this.readers.delete(`${name}-pod`);
    this.world.volumes.releaseAll();
  }

  /** Names of the claims that their pods have: also a pod that has ended keeps them, until its Job is deleted. */
  claims(): string[] {
    return [...this.all.values()].flatMap(claimsOf);
  }
}

function claimsOf(job: KubeObject): string[] {
  return (podOf(job).volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
}

function podOf(job: KubeObject): PodTemplate["spec"] {
  return (job as unknown as { spec: { template: PodTemplate } }).spec.template.spec;
}

function restorationOf(job: KubeObject): Container | undefined {
  const { initContainers = [], containers = [] } = podOf(job);
  return [...initContainers, ...containers].find(({ name }) => name === "restore");
}

function flagOf(job: KubeObject, flag: string): string | undefined {
  return restorationOf(job)
    ?.args?.find((arg) => arg.startsWith(`--${flag}=`))
    ?.split("=")[1];
}

/** The snapshot or claim that a Job restores. A volume is mounted under its name. */
function sourceOf(job: KubeObject): string | undefined {
  const path = restorationOf(job)?.args?.[2];
  return path && (/[^/]+\.db$/.exec(path)?.[0] ?? claimOf(job, path.split("/")[1]!));
}

function claimOf(job: KubeObject, volume: string): string | undefined {
  return podOf(job).volumes?.find(({ name }) => name === volume)?.persistentVolumeClaim?.claimName;
}
