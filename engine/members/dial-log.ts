import { type Cluster, early } from "../cluster";
import { type LivePod, tolerate } from "../ports";
import { type Registration, UrlTrial } from "./url-trial";

/** The pause between two readings of the connections between members. */
export const READING_INTERVAL_MS = 500;

/** Readings that are further apart say too little about the time between them. */
const LONGEST_GAP_MS = 1500;

/** Enough for the hold time of a long election timeout. */
const KEPT_READINGS = 40;

/** What each pod reports, by its uid. `peers` are IDs. A pod that did not answer is absent. */
export type Reports = Map<string, { peers: string[]; isReady: boolean }>;

/**
 * What the members report about their connections while a restarted member becomes ready. A connection counts only
 * after it has lasted for some seconds, and this lets those seconds begin before the next step needs it.
 */
export class DialLog {
  private readings: { at: number; reports: Reports }[] = [];
  private readonly trials = new Map<string, UrlTrial>();
  private isReading = false;
  private askedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly cluster: Cluster) {}

  /** Takes a reading in the background, unless one is under way or has just been taken. */
  watch(pods: LivePod[]): void {
    if (this.isReading || this.now() - this.askedAt < READING_INTERVAL_MS / 2) return;
    [this.isReading, this.askedAt] = [true, this.now()];
    void early(
      this.read(pods).finally(() => {
        this.isReading = false;
      }),
    );
  }

  /** Since when `holds` has been true in every reading, up to now. Undefined if it is not true now. */
  since(holds: (reports: Reports) => boolean): number | undefined {
    let since: number | undefined;
    for (const { at, reports } of this.readings.toReversed()) {
      if (!holds(reports) || (since ?? this.now()) - at > LONGEST_GAP_MS) break;
      since = at;
    }
    return since;
  }

  /** Call this after a running member was registered, which makes its peers dial it anew. */
  registered(registration: Registration): void {
    this.trials.set(registration.pod.uid, new UrlTrial(this.cluster, [registration]));
  }

  /** The trial that began with this pod's registration, while its results are valid. */
  trialOf({ uid }: LivePod): UrlTrial | undefined {
    const trial = this.trials.get(uid);
    return trial?.isValid ? trial : undefined;
  }

  get hasOpenTrial(): boolean {
    return [...this.trials.values()].some(({ isOpen }) => isOpen);
  }

  private async read(pods: LivePod[]): Promise<void> {
    const reports: Reports = new Map();
    const ask = async (pod: LivePod): Promise<void> => {
      const peers = await this.cluster.peers(pod).catch(tolerate("no-answer"));
      if (peers) reports.set(pod.uid, { peers, isReady: pod.ready });
    };
    const open = [...this.trials.values()].filter(({ isOpen }) => isOpen);
    await Promise.all([
      ...pods.map(ask),
      ...open.flatMap((trial) => pods.map((pod) => trial.read([pod]).catch(tolerate("no-answer")))),
    ]);
    this.readings = [...this.readings.slice(-KEPT_READINGS), { at: this.now(), reports }];
  }

  private now(): number {
    return this.cluster.ports.clock.monotonic();
  }
}
