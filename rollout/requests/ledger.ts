import type { EtcdSpec, HostSpec } from "../../config";
import { isSame, type Request, type RequestKind, requestOf } from "./request";

/** A request that was carried out, or declined. */
export interface Entry extends Request {
  /** Why it was not carried out. */
  declined?: string | undefined;
  /** Whether an update has seen a config without it since. If it is there again, a commit was reverted. */
  withdrawn?: true | undefined;
  /** The snapshot with the data that it has replaced. */
  saved?: string | undefined;
}

/** Data that has passed its trial, on a volume of its own. */
export interface Staged {
  claim: string;
  revision: string;
  /** The etcd that has opened it. */
  image: string;
  /** Only on hosts: the one that has the copy. */
  host?: string | undefined;
}

/** A restore or recovery that has not ended. */
export interface Restore {
  /** The value of `backup.restore.snapshot` or of `rollout.recover`. */
  token: string;
  /** Number of members before; 0 in a new cluster. */
  members: number;
  /**
   * `stopped`: the members stop, and keep their volumes. `emptied`: the volume of the first one is given up. `written`: it
   * has a new one with the data. Absent: the members were not touched.
   */
  phase?: "stopped" | "emptied" | "written" | undefined;
  staged?: Staged | undefined;
  /** Only on hosts: the first member, from the phase `emptied` on. */
  first?: string | undefined;
  /** The snapshot of the data that is replaced. */
  saved?: string | undefined;
  /** Whether the restored data was found with writes of clients. */
  served?: true | undefined;
}

/**
 * Whether a restore has given up a volume. Only such a one outlives its workload: before that, nothing tells whether the
 * members have stopped for it, or have accepted writes until somebody deleted them.
 */
export function isPastReturn(restore: Restore | undefined): boolean {
  return restore?.phase === "emptied" || restore?.phase === "written";
}

/** What a cluster remembers beyond its workload and the stack's state. */
export interface Ledger {
  entries: Entry[];
  restoring?: Restore | undefined;
  /** The snapshot that retention must keep. */
  inUse?: string | undefined;
  /** The highest revision that a restore has seen or written. */
  revision?: string | undefined;
  /** A member that does not run, but on whose volume a recovery has found the newest data. */
  newest?: string | undefined;
  /** Users that updates have deleted, and that a snapshot must not bring back. */
  deletedUsers?: string[] | undefined;
  /** Workloads that must restart because an update invalidates their tokens, and when it began to, RFC 3339. */
  staleTokens?: Record<string, string> | undefined;
  /** Members that ran without a leader when an unfinished repair began, each as `NAME/UID` of its pod. */
  cutOff?: string[] | undefined;
  /** Hosts that an update has begun to add or remove. The stack's state learns of that only if the update succeeds. */
  unsettled?: Place[] | undefined;
}

export type Place = Pick<HostSpec, "name" | "address">;

export function isSamePlace(a: Place, b: Place): boolean {
  return a.name === b.name && a.address === b.address;
}

export function withUnsettled(ledger: Ledger, hosts: Place[]): Ledger {
  const { unsettled = [] } = ledger;
  const further = hosts.filter((host) => !unsettled.some((each) => isSamePlace(each, host)));
  if (further.length === 0) return ledger;
  return { ...ledger, unsettled: [...unsettled, ...further.map(({ name, address }) => ({ name, address }))] };
}

/** A schedule may ask for one every day, and a ConfigMap is limited. Other entries stay for ever. */
const KEPT_DEFRAGMENTATIONS = 100;

/** The entry that keeps a request from being carried out. */
export function entryFor({ entries }: Ledger, request: Request): Entry | undefined {
  const entry = entries.find((each) => isSame(each, request));
  // A revert changes the terms, too, but only ever back to fewer.
  const isAmended = request.terms !== undefined && request.terms !== entry?.terms && !entry?.withdrawn;
  return entry?.declined !== undefined && isAmended ? undefined : entry;
}

export function withEntry(ledger: Ledger, entry: Entry): Ledger {
  const entries = [...ledger.entries.filter((each) => !isSame(each, entry)), entry];
  const oldest = entries.filter(({ kind }) => kind === "defragment").slice(0, -KEPT_DEFRAGMENTATIONS);
  return { ...ledger, entries: entries.filter((each) => !oldest.includes(each)) };
}

/** A request that the config has dropped before it was complete does not come back with a revert either. */
export function withCalledOff(ledger: Ledger, request: Request): Ledger {
  return withEntry(ledger, { ...request, declined: "it was cancelled", withdrawn: true });
}

/** Counts requests as carried out, unless the ledger knows better. */
export function withEarlier(ledger: Ledger, requests: Entry[]): Ledger {
  return requests.filter((request) => !ledger.entries.some((each) => isSame(each, request))).reduce(withEntry, ledger);
}

/** Adds what the last update and the present config say about requests of these kinds. */
export function withConfigs(
  ledger: Ledger,
  kinds: readonly RequestKind[],
  spec: EtcdSpec,
  previous: EtcdSpec | undefined,
): Ledger {
  const { entries } = withEarlier(ledger, previous ? kinds.flatMap((kind) => requestOf(previous, kind) ?? []) : []);
  const isDropped = (entry: Entry) => kinds.includes(entry.kind) && !isSame(entry, requestOf(spec, entry.kind));
  return {
    ...ledger,
    entries: entries.map((entry) => (isDropped(entry) ? { ...entry, withdrawn: true } : entry)),
    inUse: spec.backup?.restore ? ledger.inUse : undefined,
  };
}
