import { quantityValue } from "./formats";
import { goInteger } from "./go-values";
import { DEFAULT_BACKUP } from "./input";
import { chosenFlags } from "./setting-flags";
import type { EtcdSpec } from "./types";

const MI = 1024 ** 2;
const GI = 1024 ** 3;
const DEFAULT_QUOTA = 2 * GI;
const LEAST_QUOTA = 16 * MI;
const LEAST_BACKUP_GI = 16;

/** The write-ahead log (etcd keeps five 64 MB files and preallocates a sixth), and 10% file system overhead. */
const WAL = 6 * 64e6;
const USABLE = 0.9;

/** The size of a volume for a database of this size, in bytes. Defragmentation makes a second copy. */
export function volumeFor(database: number, copies: 1 | 2 = 2): number {
  return (copies * database + WAL) / USABLE;
}

/** Whether any quota leaves a volume of this size room for the log and for defragmentation. */
export function holdsAnyQuota(size: string): boolean {
  return quantityValue(size)! >= volumeFor(LEAST_QUOTA);
}

/**
 * The largest quota that fits a volume; undefined if etcd's default does. A volume that the log alone can fill works
 * only where it gets more than it asks for, so its size is no more than a hint.
 */
export function fittingQuota(size: string): string | undefined {
  const volume = quantityValue(size)!;
  const room = holdsAnyQuota(size) ? (USABLE * volume - WAL) / 2 : Math.max(LEAST_QUOTA, volume / 4);
  return room < DEFAULT_QUOTA ? `${Math.floor(room / MI)}Mi` : undefined;
}

/** The database size, in bytes, at which members stop accepting writes. */
export function quotaOf(spec: EtcdSpec): number {
  const quota = Number(goInteger(chosenFlags(spec)["quota-backend-bytes"] ?? "0") ?? 0);
  // etcd treats 0 as its default and a negative value as no limit.
  return quota < 0 ? Number.POSITIVE_INFINITY : quota || DEFAULT_QUOTA;
}

/** The largest database that members of this spec can have, in bytes. */
export function mostData(spec: EtcdSpec): number {
  return Math.min(quotaOf(spec), quantityValue(spec.storage.size) || Number.POSITIVE_INFINITY);
}

/**
 * The size of a new backup volume: the retained snapshots, the next one and one for a restore, plus 10% for the file
 * system. Undefined if the spec creates no volume.
 */
export function newBackupSize(spec: EtcdSpec): string | undefined {
  const { volume, retention } = spec.backup ?? {};
  if (!volume || "claim" in volume) return undefined;
  // With retention by age, assume the default count.
  const count = retention && "count" in retention ? retention.count : DEFAULT_BACKUP.count;
  return `${Math.max(LEAST_BACKUP_GI, Math.ceil(((count + 2) * mostData(spec) * 11) / (10 * GI)))}Gi`;
}
