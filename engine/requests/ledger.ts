import { type EtcdSpec, type HostSpec, withoutToken } from "../../config";
import type { LiveWorkload } from "../ports";
import type { Position } from "./position";
import { isSame, type Request, type RequestKind, requestOf } from "./request";

/** A request that was run or declined. */
export interface Entry extends Request {
  /** Why it was declined. */
  declined?: string | undefined;
  /** Whether an update has since seen a config without it. If it reappears, a commit was reverted. */
  withdrawn?: true | undefined;
  /** The snapshot of the data that the request replaced. */
  saved?: string | undefined;
  /** The PVC with that snapshot, if it is not with the others. */
  savedIn?: string | undefined;
}

/** Data that has passed a test restore, on a dedicated volume. */
export interface Staged {
  claim: string;
  revision: string;
  /** The etcd image that tested it. */
  image: string;
  /** Only on hosts: the host that has the copy. */
  host?: string | undefined;
  /** Only for a recovery: the position of the member before its data was copied. Absent if it is unknown. */
  holds?: Position | undefined;
}

/** An unfinished restore or recovery. */
export interface Restore {
  /** The value of `backup.restore.snapshot` or of `rollout.recover`. */
  token: string;
  /** The number of members before the restore; 0 for a new cluster. */
  members: number;
  /**
   * `stopped`: the members stop, and keep their volumes.
   * `emptied`: the first member's volume is discarded.
   * `written`: the first member has a new volume with the data.
   * Absent: the members have not been touched.
   */
  phase?: "stopped" | "emptied" | "written" | undefined;
  staged?: Staged | undefined;
  /** Only on hosts: the first member, from the `emptied` phase on. */
  first?: string | undefined;
  /** The snapshot of the data that is replaced. */
  saved?: string | undefined;
  savedIn?: string | undefined;
  /** A position that the snapshot `saved` is known to include. */
  holds?: Position | undefined;
  /** The snapshot with the writes beyond that, which is taken from the volume of `from` once the first member serves. */
  owed?: { snapshot: string; from: string } | undefined;
  /** The etcd image that opens the data of the stopped members. */
  image?: string | undefined;
  /** The members whose data was found damaged before they stopped. Nothing is copied from them. */
  corrupt?: string[] | undefined;
  /**
   * The members whose volumes were found to have no write that the new data and the snapshot lack. This holds only while
   * the workload has the stamp `at`, because scaling it starts them again.
   */
  cleared?: { members: string[]; at: string } | undefined;
  /** Whether clients were found to have written to the restored data. */
  served?: true | undefined;
}

/** The snapshot that has, or will have, all the data that the restore replaces. */
export function wayBackOf({ owed, saved }: Restore): string | undefined {
  return owed?.snapshot ?? saved;
}

/** The member whose volume has the data of this value, if it names a snapshot that has yet to be taken. */
export function owedBy({ owed }: Restore, value = ""): string | undefined {
  return owed?.snapshot === withoutToken(value) ? owed.from : undefined;
}

export function stampOf({ uid, generation }: LiveWorkload): string {
  return `${uid}/${generation}`;
}

/**
 * Whether a restore has discarded a volume. Only then does it survive the deletion of its workload. Before that, nothing
 * shows whether the members stopped for the restore, or accepted writes until somebody deleted them.
 */
export function isPastReturn(restore: Restore | undefined): boolean {
  return restore?.phase === "emptied" || restore?.phase === "written";
}

/** The cluster's persistent record, which outlives its workload and the stack's state. */
export interface Ledger {
  entries: Entry[];
  restoring?: Restore | undefined;
  /** The snapshot that retention must keep. */
  inUse?: string | undefined;
  /** The highest revision that a restore has seen or written. */
  revision?: string | undefined;
  /** A member that is not running, but on whose volume a recovery has found the newest data. */
  newest?: string | undefined;
  /** Users that updates have deleted, and that neither a snapshot nor an older config may bring back. */
  deletedUsers?: string[] | undefined;
  /** The entries of `acceptChanges` that are used up, each with a hash of the change that used it. */
  accepted?: Record<string, string> | undefined;
  /** The uids of the members' pods that ran when access was last removed. Their open watches last until they restart. */
  mustRestart?: string[] | undefined;
  /** Workloads that must restart because an update invalidates their tokens, with the time when that began (RFC 3339). */
  staleTokens?: Record<string, string> | undefined;
  /** Members that ran without a leader when an unfinished repair began, each as `NAME/UID` of its pod. */
  cutOff?: string[] | undefined;
  /** Hosts that an update has begun to add or remove. The stack's state records the change only if the update succeeds. */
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

/** A schedule may request a defragmentation every day, and a ConfigMap has a size limit. Other entries are kept forever. */
const KEPT_DEFRAGMENTATIONS = 100;

/** The entry that prevents a request from running again. */
export function entryFor({ entries }: Ledger, request: Request): Entry | undefined {
  const entry = entries.find((each) => isSame(each, request));
  // New terms allow a declined request to be retried. Removing the terms does not, because a revert does that too.
  const isAmended = request.terms !== undefined && request.terms !== entry?.terms && !entry?.withdrawn;
  return entry?.declined !== undefined && isAmended ? undefined : entry;
}

export function withEntry(ledger: Ledger, entry: Entry): Ledger {
  const entries = [...ledger.entries.filter((each) => !isSame(each, entry)), entry];
  const oldest = entries.filter(({ kind }) => kind === "defragment").slice(0, -KEPT_DEFRAGMENTATIONS);
  return { ...ledger, entries: entries.filter((each) => !oldest.includes(each)) };
}

/** Records a request that was removed from the config before it completed, so that a revert does not bring it back. */
export function withCalledOff(ledger: Ledger, request: Request): Ledger {
  return withEntry(ledger, { ...request, declined: "it was cancelled", withdrawn: true });
}

/** Records requests as done, unless the ledger already has an entry for them. */
export function withEarlier(ledger: Ledger, requests: Entry[]): Ledger {
  return requests.filter((request) => !ledger.entries.some((each) => isSame(each, request))).reduce(withEntry, ledger);
}

/**
 * Records the previous config's requests of these kinds as done, and marks those missing from the current config as
 * withdrawn.
 */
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
