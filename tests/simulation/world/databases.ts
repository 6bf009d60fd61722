import { Failure, type MemberStorage } from "../../../engine/ports";
import type { Content } from "./data/content";
import type { EtcdProcess, RaftMember } from "./raft";
import type { World } from "./world";

const REVISION_BYTES = 1024 ** 2;

/** etcd's `--compaction-batch-limit`. */
const REVISIONS_PER_BATCH = 1000;

/** The file of a member: it grows with its content, and shrinks only when it is defragmented. */
interface File {
  size: number;
  /** Freed by the last batch of a compaction. etcd counts it as in use until its next commit. */
  unreported?: number;
}

/** The members' databases. Every revision needs a mebibyte until it is compacted. */
export class Databases {
  /** Whether a schedule is about databases: only then is being asked for them a call like any other. */
  matter = false;
  /** What the present keys need, in bytes. */
  data = 0;
  revision = 1n;
  compacted = 0n;
  /** Of members without the flag. */
  quota = 2 * 1024 ** 3;
  readonly alarms = new Set<string>();
  private readonly files = new Map<string, File>();
  private readonly counts = new WeakMap<EtcdProcess, number>();

  constructor(private readonly world: World) {}

  /** So many keys are written. etcd raises the alarm when a file has reached the quota. */
  write(revisions: number): void {
    this.matter = true;
    this.revision += BigInt(revisions);
    this.commit();
    for (const member of this.world.raft.members) {
      const file = this.fileOf(member);
      file.size = Math.max(file.size, this.inUse);
      if (file.size >= this.quotaOf(member)) this.alarms.add("NOSPACE");
    }
  }

  /** Any change to the databases, such as the deletion of a key. */
  commit(): void {
    for (const file of this.files.values()) file.unreported = 0;
  }

  /** The only member starts on restored data. */
  load({ id }: RaftMember, { size, waste, alarms }: Content): void {
    this.data = size;
    this.compacted = this.revision;
    this.files.set(id, { size: size + waste });
    this.alarms.clear();
    for (const alarm of alarms) this.alarms.add(alarm);
  }

  compact(revision: bigint): boolean {
    if (revision > this.revision)
      throw new Failure("no-answer", "etcdserver: mvcc: required revision is a future revision");
    if (revision <= this.compacted) return false;
    const lastBatch = Math.min(Number(revision - this.compacted), REVISIONS_PER_BATCH);
    // Without the alarm, the next write of a client follows at once.
    if (this.alarms.has("NOSPACE"))
      for (const file of this.files.values()) file.unreported = lastBatch * REVISION_BYTES;
    this.compacted = revision;
    return true;
  }

  /**
   * The member answers nobody until it is done, also if the engine is killed; it is done before somebody runs the next
   * update. If its process ends before, the file stays as it was.
   */
  defragment(member: RaftMember): Promise<void> {
    const { process } = member;
    const { timeline, durations } = this.world;
    const ms = durations.between(200, 25_000);
    process!.servingFrom = Math.max(process!.servingFrom, this.world.now() + ms);
    return new Promise((resolve, reject) => {
      timeline.after(ms, () => {
        if (member.process !== process) return reject(new Failure("no-answer", "socket hang up"));
        this.files.set(member.id, { size: this.inUse });
        this.counts.set(process!, this.countOf(process!) + 1);
        resolve();
      });
    });
  }

  of(member: RaftMember): MemberStorage {
    const { revision } = this;
    const quota = this.quotaOf(member);
    const { size, unreported = 0 } = this.fileOf(member);
    const sizeInUse = this.inUse + unreported;
    return { revision, size, sizeInUse, quota, defragmentations: this.countOf(member.process!) };
  }

  private quotaOf({ process }: RaftMember): number {
    const flag = process?.flags?.find((each) => each.startsWith("--quota-backend-bytes="));
    return flag ? Number(flag.split("=")[1]) : this.quota;
  }

  private get inUse(): number {
    return this.data + Number(this.revision - this.compacted) * REVISION_BYTES;
  }

  private countOf(process: EtcdProcess): number {
    return this.counts.get(process) ?? 0;
  }

  private fileOf({ id }: RaftMember): File {
    const file = this.files.get(id) ?? { size: this.inUse };
    this.files.set(id, file);
    return file;
  }
}
