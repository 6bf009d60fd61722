import { quantityValue } from "./formats";
import { goInteger } from "./go-values";
import { DEFAULT_BACKUP } from "./input";
import { chosenFlags } from "./setting-flags";
import type { EtcdSpec } from "./types";

const GI = 1024 ** 3;
const DEFAULT_QUOTA = 2 * GI;
const LEAST_BACKUP_GI = 16;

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
