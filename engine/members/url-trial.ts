import type { Cluster } from "../cluster";
import type { LivePod } from "../ports";
import { waitOut } from "./ages";
import type { Voter } from "./health";

/*
 * When a member is registered, even under the URLs it already had, each peer starts probing it again: on the first URL
 * after 4 s, and on the next one after 8 s. Every 5 s the peer adds the round-trip time to a metric, or 0 until a probe
 * has succeeded.
 */
const REPORT_MS = 5000;

export interface Registration extends Voter {
  /** The monotonic time just before the call. */
  at: number;
}

/** Leaves open connections as they are. `pods` are the pods through which the call may be sent. */
export async function register(cluster: Cluster, pods: LivePod[], voter: Voter, urls: string[]): Promise<Registration> {
  const at = cluster.ports.clock.monotonic();
  await cluster.setPeerUrls(pods, voter.id, urls);
  return { ...voter, at };
}

export interface Dial {
  from: Voter;
  to: Registration;
}

/** By then, every member has stopped its previous probes. */
const RESTARTED_MS = 500;

/** The time until the last report that can count: that of the second URL, whose probe is late if the first timed out. */
const LONGEST_MS = 4 * REPORT_MS;

/** Finds out which members reach the newly registered ones at their first URL, and pass all of etcd's peer checks. */
export class UrlTrial {
  /** The sums in each pod's first reading, by its uid. */
  private readonly before = new Map<string, Record<string, number>>();
  private readonly reached = new Set<string>();

  /** With `orSecond`, the second URL counts too. */
  constructor(
    private readonly cluster: Cluster,
    private readonly registered: Registration[],
    private readonly orSecond = false,
  ) {}

  /** Whether a reading can still show a successful dial. */
  get isOpen(): boolean {
    return this.registered.some((to) => this.isInTime(to));
  }

  /** Whether the dials that have succeeded are recent enough to rely on. */
  get isValid(): boolean {
    return this.registered.every(({ at }) => this.now() < at + LONGEST_MS);
  }

  async read(diallers: LivePod[]): Promise<void> {
    if (this.registered.some(({ at }) => this.now() < at + RESTARTED_MS)) return;
    const read = async (pod: LivePod): Promise<void> => {
      const sums = await this.cluster.roundTrips(pod);
      const before = this.before.get(pod.uid) ?? sums;
      this.before.set(pod.uid, before);
      for (const to of this.registered)
        if (this.isInTime(to) && (sums[to.id] ?? 0) > (before[to.id] ?? 0)) this.reached.add(`${pod.uid} ${to.id}`);
    };
    await Promise.all(diallers.map(read));
  }

  hasReached(from: Voter, to: Voter): boolean {
    return this.reached.has(`${from.pod.uid} ${to.id}`);
  }

  private isInTime({ at }: Registration): boolean {
    return this.now() < at + (this.orSecond ? LONGEST_MS : 2 * REPORT_MS);
  }

  private now(): number {
    return this.cluster.ports.clock.monotonic();
  }
}

/** Call this right after `register`. Returns the dials that failed the `UrlTrial`. */
export async function failedDials(
  cluster: Cluster,
  diallers: Voter[],
  registered: Registration[],
  orSecond = false,
): Promise<Dial[]> {
  const { clock } = cluster.ports;
  const trial = new UrlTrial(cluster, registered, orSecond);
  const read = (): Promise<unknown> =>
    Promise.all([cluster.platform.keepAlive(), trial.read(diallers.map(({ pod }) => pod))]);
  await clock.sleep(RESTARTED_MS);
  await read();
  await waitOut(cluster, registered[0]!.at + REPORT_MS - clock.monotonic());
  let open = registered.flatMap((to) => diallers.filter(({ id }) => id !== to.id).map((from) => ({ from, to })));
  while (open.length > 0 && trial.isOpen) {
    await clock.sleep(400);
    await read();
    open = open.filter(({ from, to }) => !trial.hasReached(from, to));
  }
  return open;
}
