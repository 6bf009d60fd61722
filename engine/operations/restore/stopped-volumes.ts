import { mostData } from "../../../config";
import { type StoppedVolume, TRIAL_HOST } from "../../../manifests";
import { CALL_DEADLINE_MS, type Cluster, overdue, timeFor, URGENT } from "../../cluster";
import { ANY_FAILURE, expected, isFailure, tolerate } from "../../ports";
import type { Position } from "../../requests";
import { Replay, stoppedAt } from "./replay";
import type { RestoreTarget } from "./target";
import { errorOf, revisionOn, UnusableData } from "./trial";

/** What a stopped member's volume holds. Without `position` and `failure`, it has no data that etcd can use. */
export interface Reading extends StoppedVolume {
  position?: Position | undefined;
  /** Why the volume could not be read. That says nothing about its data. */
  failure?: string;
  /** Why etcd does not start on it. */
  damage?: string;
}

export interface ReadingOptions {
  /** The etcd image that runs on the volumes. Ignored on hosts. */
  image: string;
  /** Whether these readings make the missing ones unnecessary. */
  areEnough?: (readings: Reading[]) => boolean;
}

/** How long the other volumes are awaited once enough have been read. */
const PATIENCE_MS = 20_000;

const LOADING = "etcd has not applied its log yet";

/** Starts an etcd on each of these volumes at once, and waits until it has applied its log. It may still be ending. */
export async function readStopped(
  site: RestoreTarget,
  cluster: Cluster,
  volumes: StoppedVolume[],
  options: ReadingOptions,
): Promise<Reading[]> {
  if (volumes.length === 0) return [];
  const reader = cluster.withSpec({ ...cluster.spec, image: options.image });
  await Promise.all([site.endTrial(cluster), site.awaitStopped(cluster, volumes)]);
  const readings = await new Readers(site, reader, volumes).run(options).finally(() => site.dismissReaders(cluster));
  // The database may be intact although the log is not.
  for (const reading of readings.filter(({ damage }) => damage !== undefined)) {
    const revision = await revisionOn(site, reader, { claim: reading.claim });
    if (revision !== undefined) reading.position = { revision: Number(revision) };
  }
  return readings;
}

class Readers {
  private readonly done = new Map<string, Reading>();
  private readonly started = new Map<string, Replay>();
  /** Why a member's volume has not been read yet. */
  private readonly reasons = new Map<string, string>();

  constructor(
    private readonly site: RestoreTarget,
    private readonly cluster: Cluster,
    private readonly volumes: StoppedVolume[],
  ) {}

  async run({ areEnough }: ReadingOptions): Promise<Reading[]> {
    const { cluster, volumes, done, reasons } = this;
    const { clock } = cluster.ports;
    let enoughAt: number | undefined;
    const look = async (): Promise<{ done: undefined } | string> => {
      const failures = await Promise.all(this.open.map((volume) => this.poll(volume)));
      // An outage says nothing about the volumes.
      for (const failure of failures) if (isFailure(failure, "unreached")) throw failure;
      if (areEnough?.([...done.values()])) enoughAt ??= clock.monotonic();
      const [open] = this.open;
      const isOver = enoughAt !== undefined && clock.monotonic() - enoughAt >= PATIENCE_MS;
      return open && !isOver ? `${open.name}: ${reasons.get(open.name)}` : { done: undefined };
    };
    const work = async () =>
      this.open.some(({ name }) => reasons.get(name) === LOADING)
        ? { doing: "etcd is reading the stopped members' data", longestMs: timeFor(mostData(cluster.spec)) }
        : undefined;
    const late = await cluster
      .wait("ETCD_RESTORE_FAILED", "the stopped members' data to be read", look, { ...URGENT, work })
      .catch(overdue);
    return volumes.map(
      (volume) => done.get(volume.name) ?? { ...volume, failure: reasons.get(volume.name) ?? late?.message ?? LOADING },
    );
  }

  private get open(): StoppedVolume[] {
    return this.volumes.filter(({ name }) => !this.done.has(name));
  }

  /** Returns a failed call instead of throwing it, so that it does not hold up the other volumes. */
  private async poll(volume: StoppedVolume): Promise<Error | undefined> {
    const found = await this.look(volume).catch((error) => expected(error, ...ANY_FAILURE));
    if (found instanceof Error) {
      this.reasons.set(volume.name, found.message);
      return found;
    }
    if (typeof found === "string") this.reasons.set(volume.name, found);
    else this.done.set(volume.name, { ...volume, ...found });
    return undefined;
  }

  private async look(volume: StoppedVolume): Promise<Omit<Reading, keyof StoppedVolume> | string> {
    const { site, cluster, started } = this;
    const { ports, spec } = cluster;
    if (!started.has(volume.name)) {
      await site.startReader(cluster, volume);
      started.set(volume.name, new Replay());
    }
    const state = await site.readerOf(cluster, volume);
    if (typeof state === "string") return state;
    if ("exit" in state) {
      if (state.exit.cause === "no-log") return {};
      const error = errorOf({ ...state.exit, container: "etcd" }, spec);
      // A full volume stops etcd, but its database can still be copied.
      const isDamaged = error instanceof UnusableData || state.exit.cause === "no-space";
      return isDamaged ? { damage: state.exit.reason } : { failure: state.exit.reason };
    }
    const address = { namespace: spec.namespace, ...state, host: TRIAL_HOST };
    const status = await ports.etcd.publicStatus(address, CALL_DEADLINE_MS).catch(tolerate("no-answer"));
    const isRead = status && started.get(volume.name)!.isComplete(status, ports.clock.monotonic());
    return isRead ? { position: stoppedAt(status) } : LOADING;
  }
}
