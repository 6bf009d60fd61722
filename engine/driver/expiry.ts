import type { EtcdSpec } from "../../config";
import { dueSentence, keptTerms, type LeafTerm, readableLifetimes, WARN_MS, withCopies } from "../checks";
import { type Cluster, isOnHosts, isOnKubernetes } from "../cluster";
import { handedLifetimes } from "../hosts";
import type { DriverFacts } from "./notice";
import { type ComingRenewals, keptBundle } from "./renewals";

/** When the trust expires, and when that was determined, in milliseconds since 1970. */
export interface FoundTrustExpiry {
  at: number;
  now: number;
}

/** The lifetimes of the certificates, wherever the members run. Empty if they cannot be read. */
export async function readLifetimes(cluster: Cluster, { handed, copied }: DriverFacts): Promise<LeafTerm[]> {
  if (isOnKubernetes(cluster)) return withCopies(await readableLifetimes(cluster), copied);
  return handed && isOnHosts(cluster) ? handedLifetimes(cluster, handed) : [];
}

/** The lifetimes that still hold after a planned update. On hosts, they are already those of the new certificates. */
export async function lifetimesAfter(
  cluster: Cluster,
  facts: DriverFacts,
  renewals: ComingRenewals | undefined,
): Promise<LeafTerm[]> {
  if (isOnHosts(cluster)) return readLifetimes(cluster, facts);
  return renewals && (await keptBundle(cluster, renewals))
    ? keptTerms(await readLifetimes(cluster, facts), renewals)
    : [];
}

/** Early enough that a weekly update moves the stored date before the alert fires. */
const AHEAD_MS = WARN_MS + 8 * 86_400_000;

/** Whether the stored date would make the alert fire too late or needlessly. Other differences are not worth an update. */
export function isStale(stored: string | undefined, found: FoundTrustExpiry | undefined): boolean {
  if (!stored || !found) return false;
  const at = Date.parse(stored);
  return found.at < at || (found.at > at && at - found.now < AHEAD_MS);
}

/** When the next update is due; undefined if the certificates cannot be read. */
export function dueOf({ tls }: EtcdSpec, terms: LeafTerm[], now: number): string | undefined {
  return tls && terms.length === 0 ? undefined : dueSentence(terms, now);
}
