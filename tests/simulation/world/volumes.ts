import { memberName, quantityValue, recoveryClaimNames } from "../../../config";
import { templateStorage } from "../../../engine/cluster";
import { PEER_SCHEME } from "../../../engine/data/volumes";
import { Failure } from "../../../engine/ports";
import { COMPONENT, DATA_VOLUME, type KubeObject, memberSelector } from "../../../manifests";
import type { Content } from "./data/content";
import { ABSENT_CLASS } from "./founding";
import type { RaftMember } from "./raft";
import type { World } from "./world";

interface Volume {
  uid: string;
  createdAt: number;
  /** Absent if the workload or the update has made the claim, and a provisioner its volume. */
  origin?: Origin;
  /** Somebody has deleted the claim, and a pod still uses it. */
  deleted?: boolean;
  /** ID of the member whose data it holds. */
  data?: string;
  /** The member that writes to it, or else what it holds. */
  writer?: RaftMember | undefined;
  content?: Content | undefined;
  /** etcd cannot read it. */
  damaged?: boolean;
  /** It is intact, but its member does not start for now. */
  stalled?: boolean;
  /** How many of its last writes are only in the log, because its member was killed. */
  unflushed?: number;
  /** Its member crashes while it has this size. */
  fullAt?: string | undefined;
  /** Annotations of its claim. */
  marks: Record<string, string>;
  /** What its claim asks for, and what it has. */
  size?: { asked: string; has: string } | undefined;
  className: string;
  labels?: Record<string, string>;
  /** Keep the claim when it is deleted. */
  finalizers: string[];
}

/**
 * Where a claim or its volume comes from. `chart`: it has the labels for name and instance. `copied labels`: it has all of ours.
 * `static volume`: the controller has made the claim, and Kubernetes has bound it to a volume that was there.
 */
export const ORIGINS = ["chart", "by hand", "copied labels", "snapshot", "static volume"] as const;
export type Origin = (typeof ORIGINS)[number];

const UNFLUSHED = 2;

/** The default StorageClass. */
const DEFAULT_CLASS = "standard";

/** The members' volumes, by ordinal. They outlive pods, and members that leave. */
export class Volumes {
  private readonly volumes = new Map<number, Volume>();
  private claims = 0;
  private knownNames: string[] | undefined;
  /** For each claim that the update is about to make: whether the controller is faster. Afterwards it never is. */
  contested: boolean[] = [];
  /** The sizes beyond which these volumes never grow. */
  readonly limits = new Map<number, string>();

  /** The members for which a static volume waits. */
  private readonly waiting = new Set<number>();

  constructor(private readonly world: World) {}

  /** The controller makes the claim with the first pod. It makes no pod while the previous claim is being deleted. */
  claim(ordinal: number): boolean {
    if (!this.volumes.has(ordinal))
      this.volumes.set(ordinal, {
        ...this.fresh(),
        origin: this.waiting.delete(ordinal) ? "static volume" : undefined,
      });
    return !this.volumes.get(ordinal)?.deleted;
  }

  /** Somebody else has data there, outside of etcd's folder. */
  leave(ordinal: number, origin: Origin, className?: string): void {
    if (origin === "static volume") this.waiting.add(ordinal);
    else
      this.volumes.set(ordinal, {
        ...this.withClaim({ size: "8Gi", className }),
        origin,
        createdAt: this.world.now() - 60_000,
      });
  }

  /** Undefined also while the claim of a static volume is not bound. */
  originOf(name: string): Origin | undefined {
    const { origin, className } = this.volumes.get(this.ordinalOf(name)) ?? {};
    return origin === "static volume" && className === ABSENT_CLASS ? undefined : origin;
  }

  /** A person hands a claim over to the cluster, with the printed command. */
  label(name: string): void {
    delete this.volumes.get(this.ordinalOf(name))!.origin;
  }

  private fresh(): Volume {
    const { workload } = this.world;
    return this.withClaim((workload && templateStorage(workload.live())) ?? {});
  }

  private withClaim({ size, className = DEFAULT_CLASS }: { size?: string; className?: string }): Volume {
    this.claims += 1;
    const uid = `claim-${this.claims}`;
    return {
      uid,
      createdAt: this.world.now(),
      marks: {},
      finalizers: [],
      className,
      ...(size !== undefined && { size: { asked: size, has: size } }),
    };
  }

  /** The update makes a claim itself. */
  create(object: KubeObject): KubeObject {
    const ordinal = this.ordinalOf(object.metadata.name);
    // The controller makes only the members' claims.
    if (this.contested.shift() && object.metadata.name.startsWith(DATA_VOLUME)) this.claim(ordinal);
    if (this.volumes.has(ordinal))
      throw new Failure("conflict", `PersistentVolumeClaim ${object.metadata.name}: Conflict (409)`);
    const { resources, storageClassName } = object.spec as {
      resources: { requests: { storage: string } };
      storageClassName: string;
    };
    const volume = this.withClaim({ size: resources.requests.storage, className: storageClassName });
    this.volumes.set(ordinal, { ...volume, labels: object.metadata.labels });
    return this.object(object.metadata.name)!;
  }

  hold({ metadata: { name, finalizers = [] } }: KubeObject): void {
    const ordinal = this.ordinalOf(name);
    const volume = this.volumes.get(ordinal);
    if (!volume) throw new Failure("invalid", `PersistentVolumeClaim ${name} would be made without a spec`);
    volume.finalizers = finalizers;
    if (!this.isUsed(ordinal)) this.release(ordinal);
  }

  private isUsed(ordinal: number): boolean {
    return this.world.pods.some((pod) => pod.ordinal === ordinal) || this.isInJob(ordinal);
  }

  private isInJob(ordinal: number): boolean {
    return this.world.jobs.claims().some((claim) => this.ordinalOf(claim) === ordinal);
  }

  /** A Job is gone, and its pods. */
  releaseAll(): void {
    for (const ordinal of this.volumes.keys()) if (!this.isUsed(ordinal)) this.release(ordinal);
  }

  write(ordinal: number, member: string): void {
    const writer = this.world.raft.members.find(({ id }) => id === member);
    this.volumes.set(ordinal, { ...(this.volumes.get(ordinal) ?? this.fresh()), data: member, writer });
  }

  /** What the claims hold that are not being deleted, by name. */
  contents(): Map<string, Content> {
    const found = new Map<string, Content>();
    for (const [ordinal, { writer, content, damaged, deleted }] of this.volumes) {
      const held = writer ? this.world.data.of(writer) : content;
      if (held && !deleted) found.set(this.names[ordinal]!, { ...held, damaged });
    }
    return found;
  }

  /** The cluster that has written to them ends. */
  detach(): void {
    for (const volume of this.volumes.values()) {
      if (volume.writer) volume.content = this.world.data.of(volume.writer);
      volume.writer = undefined;
    }
  }

  /** Whether a volume has the data of a cluster that has ended. */
  isDetached(ordinal: number): boolean {
    const volume = this.volumes.get(ordinal);
    return volume?.content !== undefined && !volume.writer;
  }

  harm(ordinal: number, how: "damaged" | "stalled"): void {
    const volume = this.volumes.get(ordinal);
    if (volume?.data !== undefined) Object.assign(volume, { [how]: true, unflushed: UNFLUSHED });
  }

  /** What a copy of the database file on a claim gets. */
  database(name: string): Content | undefined {
    const { writer, unflushed, damaged } = this.volumes.get(this.ordinalOf(name)) ?? {};
    const content = this.contents().get(name);
    return content && writer && !writer.process ? { ...this.world.data.of(writer, unflushed), damaged } : content;
  }

  /** An etcd starts on a claim, and applies its log. */
  replay(name: string): Content | undefined {
    const volume = this.volumes.get(this.ordinalOf(name));
    if (volume) volume.unflushed = 0;
    return this.contents().get(name);
  }

  fill(ordinal: number): void {
    this.volumes.get(ordinal)!.fullAt = this.sizeOf(ordinal);
  }

  revive(ordinals = [...this.volumes.keys()]): void {
    for (const [ordinal, volume] of this.volumes)
      if (ordinals.includes(ordinal)) Object.assign(volume, { stalled: false, unflushed: 0 });
  }

  /** Why no member starts on a volume. */
  troubleOf(ordinal: number): string | undefined {
    const { damaged, stalled, fullAt } = this.volumes.get(ordinal) ?? {};
    if (fullAt && fullAt === this.sizeOf(ordinal)) return "CrashLoopBackOff: no space left on device";
    if (damaged) return "CrashLoopBackOff: failed to open database: invalid database";
    return stalled ? "CrashLoopBackOff: OOMKilled" : undefined;
  }

  /** How much fits on a claim, or on a pod's own disk. */
  bytesOf(name: string | undefined): number {
    const size = name && this.sizeOf(this.ordinalOf(name));
    return size ? quantityValue(size)! : Infinity;
  }

  /** ID of the member whose data a volume holds. */
  dataOn(ordinal: number): string | undefined {
    return this.volumes.get(ordinal)?.data;
  }

  /** As `dataOn`, of any claim. */
  dataOf(name: string): string | undefined {
    return this.dataOn(this.ordinalOf(name));
  }

  copy(name: string, content: Content): void {
    const ordinal = this.ordinalOf(name);
    this.volumes.set(ordinal, { ...(this.volumes.get(ordinal) ?? this.fresh()), data: "a copy", content });
  }

  /** A new claim of the same name takes its place when the next pod is made. */
  delete(ordinal: number): void {
    this.volumes.delete(ordinal);
  }

  /** Through the API: Kubernetes keeps the claim until no pod uses it. */
  deleteClaim(name: string): void {
    const ordinal = this.ordinalOf(name);
    const volume = this.volumes.get(ordinal);
    if (volume) volume.deleted = true;
    // A pod without a node does not keep its claim, and the controller makes another one for it.
    if (volume?.className === ABSENT_CLASS && ordinal < this.world.replicas) this.volumes.set(ordinal, this.fresh());
    if (!this.isUsed(ordinal)) this.release(ordinal);
  }

  /** A pod is gone. */
  release(ordinal: number): void {
    const volume = this.volumes.get(ordinal);
    if (!volume?.deleted || volume.finalizers.length > 0) return;
    this.volumes.delete(ordinal);
    this.world.founding.forget(volume.writer);
  }

  /** Whether a claim holds the data of somebody who is in the member list. */
  isOfMember(name: string): boolean {
    const data = this.dataOn(this.ordinalOf(name));
    const { founding, raft } = this.world;
    if (founding.matters && raft.committed === 0) return false;
    return data !== undefined && raft.members.some(({ id }) => id === data);
  }

  mark({ metadata: { name, annotations = {} } }: KubeObject): void {
    const volume = this.volumes.get(this.ordinalOf(name));
    if (!volume) throw new Failure("invalid", `PersistentVolumeClaim ${name} would be made without a spec`);
    volume.marks = annotations;
  }

  patchMarks(name: string, annotations: Record<string, string | null> = {}): void {
    const volume = this.volumes.get(this.ordinalOf(name));
    const entries = Object.entries({ ...volume?.marks, ...annotations }).filter(([, value]) => value !== null);
    if (volume) volume.marks = Object.fromEntries(entries);
  }

  /** The storage system takes some time. */
  resize({ metadata: { name }, spec }: KubeObject): void {
    const volume = this.volumes.get(this.ordinalOf(name));
    const { storage } = (spec as { resources: { requests: { storage: string } } }).resources.requests;
    if (!volume?.size) throw new Failure("invalid", `PersistentVolumeClaim ${name} would be made without a spec`);
    if (quantityValue(storage)! < quantityValue(volume.size.has)!)
      throw new Failure("invalid", `PersistentVolumeClaim ${name}: field can not be less than status.capacity`);
    const { size } = volume;
    size.asked = storage;
    if (quantityValue(storage)! > quantityValue(this.limits.get(this.ordinalOf(name)) ?? storage)!) return;
    this.world.timeline.after(this.world.durations.between(100, 60_000), () => {
      size.has = size.asked;
    });
  }

  /** Whether a finalizer of the update would keep the claim for ever. */
  isHeld(ordinal: number): boolean {
    return (this.volumes.get(ordinal)?.finalizers.length ?? 0) > 0;
  }

  /** The size of a member's volume. */
  sizeOf(ordinal: number): string | undefined {
    return this.volumes.get(ordinal)?.size?.has;
  }

  /** The StorageClass of a member's volume. */
  classOf(ordinal: number): string | undefined {
    return this.volumes.get(ordinal)?.className;
  }

  /** A member's claim; once all have begun, as the update has marked it. */
  object(name: string): KubeObject | undefined {
    const ordinal = this.ordinalOf(name);
    const volume = this.volumes.get(ordinal);
    if (!volume) return undefined;
    const { members } = this.world.raft;
    const { data, founding } = this.world;
    const isMember = !data.matters && !founding.matters && members.some((member) => member.ordinal === ordinal);
    const marked: Record<string, string> = members.every(({ clientUrls }) => clientUrls.length > 0)
      ? { [PEER_SCHEME]: "https" }
      : {};
    const ofOthers = Object.entries(volume.marks).filter(([key]) => !key.startsWith("pulumi-etcd/"));
    const deleted = volume.deleted && { deletionTimestamp: "2030-01-01T00:00:00Z" };
    const finalizers = [...volume.finalizers, ...(this.isUsed(ordinal) ? ["kubernetes.io/pvc-protection"] : [])];
    const { origin } = volume;
    const own = memberSelector(this.world.spec);
    const labels = { chart: { ...own, [COMPONENT]: "etcd" }, "by hand": undefined, snapshot: undefined };
    const born = founding.matters && { creationTimestamp: new Date(volume.createdAt).toISOString() };
    const metadata = {
      name,
      uid: volume.uid,
      labels: origin in labels ? labels[origin] : (volume.labels ?? own),
      annotations: isMember ? { ...Object.fromEntries(ofOthers), ...marked } : volume.marks,
      finalizers,
      ...deleted,
      ...born,
    };
    const { asked, has } = volume.size ?? {};
    const spec = {
      storageClassName: volume.className,
      resources: { requests: { storage: asked } },
      ...(origin === "snapshot" && { dataSource: { kind: "VolumeSnapshot" } }),
      ...(this.originOf(name) === "static volume" && { volumeName: "disk" }),
    };
    const status = volume.className === ABSENT_CLASS ? { phase: "Pending" } : { capacity: { storage: has } };
    return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, ...(asked !== undefined && { spec, status }) };
  }

  ordinalOf(claim: string): number {
    if (claim.endsWith("-before-restore") && !this.names.includes(claim)) this.names.push(claim);
    return this.names.indexOf(claim);
  }

  private get names(): string[] {
    const { spec } = this.world;
    this.knownNames ??= [
      ...Array.from({ length: 9 }, (_, ordinal) => `${DATA_VOLUME}-${memberName(spec, ordinal)}`),
      ...recoveryClaimNames(spec),
      `${spec.name}-probe`,
    ];
    return this.knownNames;
  }
}

/** Somebody deletes the volumes that an error names, and the pods that use them. Returns whether it names any. */
export function deleteVolumes(world: World, error: string): boolean {
  const [, names] = /delete pvc ([^`;)]*)/.exec(error) ?? [];
  if (names === undefined) return false;
  for (let ordinal = 0; ordinal < 9; ordinal++) {
    const claim = `${DATA_VOLUME}-${memberName(world.spec, ordinal)}`;
    if (!names.split(" ").includes(claim)) continue;
    const pod = world.pods.find((each) => each.ordinal === ordinal);
    if (pod && pod.phase !== "terminating") world.deletePod(pod);
    world.volumes.delete(ordinal);
  }
  return true;
}
