import type { World } from "../world";
import type { Content } from "./content";

/** The writes of an era that `discard` gives up: those up to `to`. */
interface Waiver {
  era: number;
  to: number;
}

/**
 * No volume is deleted with an acknowledged write that no other volume or snapshot has, and revisions never go back. It
 * judges by volumes, snapshots and the config, and reads nothing that an update has recorded.
 */
export class CopyJudge {
  private readonly waivers: Waiver[] = [];
  /** The snapshots that stand for data which was replaced. */
  private readonly waysBack = new Set<string>();
  private revision = 0;

  constructor(
    private readonly world: World,
    private readonly fail: (what: string) => void,
  ) {
    world.snapshots.onExpiry = (name) => {
      if (this.waysBack.has(name)) fail(`retention deletes ${name}, the only copy of the data before a restore`);
      if (world.jobs.reads(name)) fail(`retention deletes ${name} while it is being restored`);
    };
  }

  /** After every step. */
  check(): void {
    const { replicas, raft, data, snapshots } = this.world;
    if (replicas === 0 && snapshots.saved?.name.endsWith("before-restore.db")) this.waysBack.add(snapshots.saved.name);
    if (raft.committed === 0) return;
    const revision = data.revisionAfter(raft.committed);
    if (revision < this.revision) this.fail("clients see the revision go back");
    this.revision = revision;
  }

  /**
   * An update is about to change something. With `discard` and all members gone, that is the point of no return: the next
   * update may complete the restore whatever its config says.
   */
  changing(): void {
    const { data, pods, replicas, raft } = this.world;
    if (!data.update?.spec.backup?.restore?.discard || replicas + pods.length > 0) return;
    for (let era = 0; era <= data.era; era++)
      this.waivers.push({ era, to: era === data.era ? raft.committed : Infinity });
  }

  /** An update deletes a claim. */
  deleting(claim: string): void {
    this.changing();
    const copies = this.world.volumes.contents();
    const own = copies.get(claim);
    if (!own || own.damaged || own.origin?.endsWith(".db")) return;
    copies.delete(claim);
    const era = Math.max(0, ...Object.keys(own.history).map(Number));
    // Until the members stop for it, a trial is scratch, even if an accident has hit its source since.
    const { workload, replicas, data } = this.world;
    if (own.origin !== undefined && era === data.era && (replicas > 0 || !workload)) return;
    const writes = own.history[era] ?? 0;
    const others = [...copies.values(), ...this.elsewhere()].filter(({ damaged }) => !damaged);
    const kept = Math.max(0, ...others.map(({ history }) => history[era] ?? 0));
    const isWaived = this.waivers.some((each) => each.era === era && writes <= each.to);
    if (kept < writes && !isWaived)
      this.fail(`the newest good copy of the data is deleted: ${claim} has ${writes} writes, the next best ${kept}`);
  }

  private elsewhere(): Content[] {
    const { snapshots, raft, data } = this.world;
    return [...snapshots.files.values(), ...raft.members.filter(({ isOld }) => isOld).map((old) => data.of(old))];
  }
}
