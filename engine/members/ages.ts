import type { Cluster } from "../cluster";
import type { LivePod } from "../ports";

/** A new pod has a new address. DNS caches may return the old one for this long: the usual TTL plus pod startup. */
export const CACHED_MS = 35_000;

type Aged = Pick<LivePod, "createdAt" | "ordinal" | "ready">;

/** Picks the next leader: the ready member that has had its address the longest, and so is the first that all can dial. */
export function pickSuccessor<M extends Aged>(candidates: M[]): M | undefined {
  const since = ({ createdAt = Number.MAX_SAFE_INTEGER }: M): number => createdAt;
  return candidates.filter(({ ready }) => ready).sort((a, b) => since(a) - since(b) || a.ordinal - b.ordinal)[0];
}

/** For planning: a creation time later than that of all these pods. */
export function createdAfter(pods: Pick<LivePod, "createdAt">[]): Pick<LivePod, "createdAt"> {
  const times = pods.flatMap(({ createdAt }) => createdAt ?? []);
  return times.length > 0 ? { createdAt: Math.max(...times) + 1 } : {};
}

/** How much longer a DNS cache may hold an old address for any of these members. */
export function cachedForMs({ ports }: Cluster, pods: LivePod[]): number {
  const newest = Math.max(0, ...pods.flatMap(({ createdAt }) => createdAt ?? []));
  return Math.max(0, Math.min(CACHED_MS, newest + CACHED_MS - ports.clock.now()));
}

/** Sleeps for `ms` while keeping the Lease alive. */
export async function waitOut(cluster: Cluster, ms: number): Promise<void> {
  const { clock } = cluster.ports;
  const end = clock.monotonic() + ms;
  while (end - clock.monotonic() > 5000) {
    await cluster.despiteOutage(() => cluster.platform.keepAlive());
    await clock.sleep(2000);
  }
  await clock.sleep(Math.max(0, end - clock.monotonic()));
}

/** Waits for DNS caches to expire, for when no member can tell whether the pods' names resolve correctly. */
export async function awaitCaches(cluster: Cluster): Promise<void> {
  const ms = cachedForMs(cluster, await cluster.despiteOutage(() => cluster.pods()));
  if (ms === 0) return;
  cluster.ports.report.progress?.(`waiting ${Math.ceil(ms / 1000)} s for DNS caches to forget the pods' old addresses`);
  await waitOut(cluster, ms);
}
