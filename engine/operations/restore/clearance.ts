import { isSnapshot, keyName, memberName, minorOf, versionInTag, withoutToken } from "../../../config";
import type { StoppedVolume } from "../../../manifests";
import { type Cluster, early, FatalError } from "../../cluster";
import { claimName } from "../../data";
import type { LiveWorkload } from "../../ports";
import {
  comparePositions,
  isPastReturn,
  type Ledger,
  type Position,
  type Restore,
  type Staged,
  stampOf,
} from "../../requests";
import { imageOf } from "../../restarts";
import { keptName } from "../snapshot";
import { byAge, isBumped, isMajority, laterSource, unsaved, type WithData } from "./last-writes";
import { insteadOf, restoreFailure } from "./recovery-problems";
import { requireWorkload } from "./restore-workload";
import { type Reading, readStopped } from "./stopped-volumes";
import { firstOf } from "./survivors";
import type { RestoreTarget, Saved } from "./target";

/** The restore that a `Clearance` works for. */
export interface Restoring {
  readonly goal: string;
  readonly restore: Restore;
  readonly ledger: Ledger;
  readonly staged: Staged | undefined;
  record(changes: Partial<Restore>, others?: Partial<Ledger>): Promise<void>;
  /** Copies the data of the member to recover from again, which has got to this position. */
  copyAgain(holds: Position): Promise<void>;
}

/** The changes to the record of the restore, and to the rest of the ledger. */
export type Cleared = [Partial<Restore>, Partial<Ledger>];

const KEPT = "before-restore";

/**
 * Makes sure that the new data, a snapshot or a remaining volume has every write on a stopped member's volume, which
 * `deleteData` requires. Anything that was seen before the members stopped may be hours old.
 */
export class Clearance {
  constructor(
    private readonly site: RestoreTarget,
    private readonly cluster: Cluster,
    private readonly of: Restoring,
  ) {}

  /**
   * Clears the volume of `first`, which the restored data replaces. `earlier`: the first member of an earlier attempt.
   * Returns what to record before the deletion.
   */
  forFirst(first: number, earlier: number[]): Promise<Cleared> {
    return this.clear([first, ...earlier], async (readings) => {
      const { goal, restore } = this.of;
      if (!isSnapshot(goal)) return this.copyNewest(readings).then(() => ({}));
      const newest = unsaved(readings, restore.holds);
      const later = laterSource(newest, memberName(this.cluster.spec, first));
      if (!later || !this.cluster.spec.backup) return this.save(newest).then(() => ({}));
      return { owed: { snapshot: this.nextName, from: later.name } };
    });
  }

  /** Takes the snapshot of the last writes early, because the cluster returns to it. */
  async saveOwed(): Promise<void> {
    const { owed, holds, saved } = this.of.restore;
    const newest = unsaved(await this.read(), holds);
    await this.save(newest);
    if (newest.length > 0) return;
    throw new FatalError(
      "ETCD_RESTORE_INCOMPLETE",
      `the writes after ${saved} were lost with the data of ${owed!.from}`,
    );
  }

  /** Clears the other volumes, while the first member serves. Somebody may have started their members meanwhile. */
  async forOthers(ordinals: number[]): Promise<void> {
    const cleared = await this.clear(ordinals, async (readings) => {
      const { goal, restore, staged } = this.of;
      await this.save(unsaved(readings, isSnapshot(goal) ? restore.holds : staged && positionIn(staged)));
      return {};
    });
    await this.of.record(...cleared);
  }

  /**
   * Reads the first member's new volume before a different restore deletes it. Returns its revision if clients have
   * changed keys. Otherwise they may still have added users or leases, so the data is saved.
   */
  async checkUnused(): Promise<bigint | undefined> {
    const { site, cluster, of } = this;
    const volume = volumeOf(cluster, firstOf(cluster.spec, of.restore));
    const readings = await readStopped(site, cluster, [volume], {
      image: of.restore.staged?.image || cluster.spec.image,
    });
    await site.endTrial(cluster);
    this.assertRead(readings);
    const [found] = byAge(readings);
    if (!found) return undefined;
    if (found.position.revision > Number(of.ledger.revision ?? 0)) return BigInt(found.position.revision);
    if (!cluster.spec.backup || this.isDiscarded) return undefined;
    const { saved } = await this.snapshot([found], keptName(cluster, KEPT));
    cluster.ports.report.inform?.(`the data of the interrupted restore is kept as ${saved} until you delete it`);
    return undefined;
  }

  private get isDiscarded(): boolean {
    return this.cluster.spec.backup?.restore?.discard === true;
  }

  /** Without `saved`, `restoreProblems` has let the restore come this far only with `discard`. */
  private get hasNothingToKeep(): boolean {
    const { goal, restore } = this.of;
    return restore.members === 0 || (isSnapshot(goal) && (this.isDiscarded || restore.saved === undefined));
  }

  private async clear(ordinals: number[], keep: (readings: Reading[]) => Promise<Partial<Restore>>): Promise<Cleared> {
    const { cluster, of } = this;
    const workload = this.workload();
    const readings = this.hasNothingToKeep ? [] : await this.read(workload);
    const kept = this.hasNothingToKeep ? { owed: undefined } : await keep(readings);
    const revision = byAge(readings)[0]?.position.revision ?? 0;
    const members = ordinals.map((ordinal) => memberName(cluster.spec, ordinal));
    return [
      { ...kept, cleared: { members, at: stampOf(await workload) } },
      revision > Number(of.ledger.revision ?? 0) ? { revision: String(revision) } : {},
    ];
  }

  private workload(): Promise<LiveWorkload> {
    return early(this.cluster.retry("the workload to be read", () => requireWorkload(this.cluster)));
  }

  /** Reads all volumes that may have data of the old cluster. */
  private async read(workload = this.workload()): Promise<Reading[]> {
    const { site, cluster } = this;
    const { goal, restore } = this.of;
    const { members, corrupt = [], owed, cleared, phase } = restore;
    const all = Array.from({ length: members }, (_, ordinal) => volumeOf(cluster, ordinal)).filter(
      ({ name }, ordinal) =>
        !corrupt.includes(name) && !(phase === "written" && ordinal === firstOf(cluster.spec, restore)),
    );
    const exist = await cluster.retry("the members' volumes", () =>
      Promise.all(all.map(({ claim }) => site.hasVolume(cluster, claim))),
    );
    const volumes = all.filter((_, index) => exist[index]);
    const first = memberName(cluster.spec, firstOf(cluster.spec, restore));
    const earlier = cleared && isPastReturn(restore) && !volumes.some(({ name }) => name === first) ? 1 : 0;
    // In a recovery, a single volume may have writes from before the others were lost.
    const areEnough = (readings: Reading[]): boolean =>
      isSnapshot(goal) &&
      isMajority(readings, members, earlier) &&
      (!owed || byAge(readings).some(({ name }) => name === owed.from));
    // The stamp must be older than the readings.
    const live = await workload;
    const image = restore.image ?? membersImage(cluster, live);
    const readings = this.withoutRestored(await readStopped(site, cluster, volumes, { image, areEnough }));
    if (!areEnough(readings)) this.assertRead(readings);
    const [damaged] = readings.filter(({ damage }) => damage !== undefined);
    // The members have served from these volumes, so the cause may be the image.
    if (isSnapshot(goal) && !isPastReturn(restore) && damaged && byAge(readings).length === 0)
      throw this.unreadable(damaged, damaged.damage!);
    return readings;
  }

  /** An update may have been killed after it had written the first member's new volume, and before it recorded that. */
  private withoutRestored(readings: Reading[]): Reading[] {
    const { goal, restore, staged, ledger } = this.of;
    if (!isPastReturn(restore)) return readings;
    const first = memberName(this.cluster.spec, firstOf(this.cluster.spec, restore));
    const others = readings.filter(({ name }) => name !== first);
    const old = (isSnapshot(goal) ? restore.holds : staged) ?? byAge(others)[0]?.position ?? ledger;
    const own = readings.find(({ name }) => name === first)?.position;
    return own && isBumped(own, Number(old.revision ?? 0)) ? others : readings;
  }

  private assertRead(readings: Reading[]): void {
    const unread = readings.find(({ failure }) => failure !== undefined);
    if (unread) throw this.unreadable(unread, unread.failure!);
  }

  /** A recovery continues with the named member's data, so no other member may have more. */
  private async copyNewest(readings: Reading[]): Promise<void> {
    const { goal, staged } = this.of;
    const member = withoutToken(goal);
    const copied = positionIn(staged!);
    const own = readings.find(({ name }) => name === member)?.position;
    const isAhead = own !== undefined && comparePositions(own, copied) > 0;
    // A member that did not run for the first copy may have had entries that were only in its log.
    const isUnsure = own?.applied !== undefined && !staged!.holds && own.revision === copied.revision;
    const [newer] = unsaved(readings, isAhead || isUnsure ? own : copied);
    if (newer) {
      await this.of.record({}, { newest: newer.name });
      throw restoreFailure(
        this.of.goal,
        `${newer.name} has newer data than ${member}`,
        insteadOf(newer.name, this.of.ledger),
      );
    }
    if (isAhead || isUnsure) await this.of.copyAgain(own);
  }

  /** `newest`: volumes with the same data. */
  private async save(newest: WithData[]): Promise<void> {
    const { owed } = this.of.restore;
    const sources = newest.toSorted((a, b) => Number(b.name === owed?.from) - Number(a.name === owed?.from));
    const [source] = sources;
    if (!source) return owed && this.of.record({ owed: undefined });
    if (!this.cluster.spec.backup) {
      const fix = `Set ${keyName("backup")}, so that the update can save them as a snapshot. ${this.site.givingUp(this.cluster, source)}`;
      throw restoreFailure(this.of.goal, `${source.name} has writes that the recovered data lacks`, fix);
    }
    const { saved, savedIn } = await this.snapshot(sources, this.nextName);
    await this.of.record({ saved, savedIn, holds: source.position, owed: undefined });
  }

  private get nextName(): string {
    return this.of.restore.owed?.snapshot ?? keptName(this.cluster, KEPT);
  }

  private async snapshot(sources: StoppedVolume[], name: string): Promise<Saved> {
    const { site, cluster } = this;
    await site.endTrial(cluster);
    cluster.ports.report.progress?.(`saving the last writes as ${name}`);
    return site.save(cluster, sources, name).finally(() => site.endTrial(cluster));
  }

  private unreadable(volume: StoppedVolume, reason: string): FatalError {
    const { site, cluster } = this;
    const rule = `${volume.name} may have writes that are not saved, but its ${cluster.platform.words.volume} cannot be read (${reason})`;
    return restoreFailure(this.of.goal, rule, `Bring it back. ${site.givingUp(cluster, volume)}`);
  }
}

/** The config's image corrects a wrong one, but only the members' own minor release is sure to open their data unchanged. */
export function membersImage({ spec }: Cluster, workload: LiveWorkload | undefined): string {
  const image = imageOf(workload);
  const version = versionInTag(image);
  return version !== undefined && minorOf(version) !== minorOf(spec.version) ? image! : spec.image;
}

function positionIn({ holds, revision }: Staged): Position {
  // The test restore's own revision is higher if leases have expired in it.
  return { ...holds, revision: Math.min(Number(revision), holds?.revision ?? Number.POSITIVE_INFINITY) };
}

export function volumeOf({ spec }: Cluster, ordinal: number): StoppedVolume {
  return { name: memberName(spec, ordinal), claim: claimName(spec, ordinal) };
}
