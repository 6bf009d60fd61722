import { type EtcdSpec, minorOf } from "../../../../config";
import { PLAIN, stageOf } from "../../../../manifests";
import type { RaftMember } from "../raft";
import type { World } from "../world";
import type { Content } from "./content";

/** The data that the members serve: what they began with, and the writes of clients since. */
export class LiveData {
  /**
   * Whether a schedule is about data. Only then must a snapshot exist to be restored, and claims have just the marks that
   * updates gave them.
   */
  matters = false;
  era = 0;
  base: Pick<Content, "history" | "revision" | "origin"> = { history: {}, revision: 1 };
  /** The tokens from which etcd has derived the IDs of restored clusters. */
  readonly clusterTokens: string[] = [];
  /** The running or last update. */
  update: { spec: EtcdSpec; startedAt: number } | undefined;

  /** From this write on, clients only change leases, which makes no revision. */
  leasesFrom = Number.POSITIVE_INFINITY;

  constructor(private readonly world: World) {}

  revisionOf(member: RaftMember): number {
    return this.revisionAfter(this.writesOf(member));
  }

  revisionAfter(writes: number): number {
    return this.base.revision + Math.min(writes, this.leasesFrom);
  }

  private writesOf({ stored }: RaftMember): number {
    return Math.min(stored, this.world.raft.committed);
  }

  /** `unflushed`: how many of its last writes to leave out. */
  of(member: RaftMember, unflushed = 0): Content {
    const { databases, accounts, etcdUser } = this.world;
    const writes = Math.max(0, this.writesOf(member) - unflushed);
    return {
      history: { ...this.base.history, ...(writes > 0 && { [this.era]: writes }) },
      revision: this.revisionAfter(writes),
      applied: writes,
      size: databases.data,
      waste: databases.of(member).size - databases.data,
      storage: member.data.storage,
      accounts: { on: etcdUser !== undefined, ...structuredClone(accounts.known) },
      passwords: { ...accounts.passwords },
      alarms: [...databases.alarms],
      origin: writes === 0 ? this.base.origin : undefined,
    };
  }

  /** The first member gets this content as a cluster of its own. The other volumes keep what they have. */
  begin(content: Content, version: string, ordinal = 0): void {
    const { world } = this;
    const { raft, volumes, databases, accounts } = world;
    volumes.detach();
    const stage = stageOf(world.workload?.object.spec.template.metadata.annotations) ?? PLAIN;
    const first = raft.restore(stage.peer === "tls" ? "https" : "http", ordinal);
    first.data.storage = content.storage;
    raft.versions.cluster = minorOf(version);
    raft.versions.cancel();
    volumes.write(ordinal, first.id);
    this.era += 1;
    this.leasesFrom = Number.POSITIVE_INFINITY;
    this.base = content;
    databases.load(first, content);
    accounts.load(content);
    world.etcdUser = content.accounts.on ? { name: "root", password: content.passwords.root ?? "" } : undefined;
  }
}
