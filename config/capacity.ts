import { quantityValue } from "./formats";
import { goInteger } from "./go-values";
import { DEFAULT_BACKUP } from "./input";
import { chosenFlags } from "./setting-flags";
import type { EtcdSpec } from "./types";

const GI = 1024 ** 3;
const DEFAULT_QUOTA = 2 * GI;
const LEAST_BACKUP_GI = 16;

/** The size of the database at which members of this spec accept no more writes, in bytes. */
export function quotaOf(spec: EtcdSpec): number {
  const quota = Number(goInteger(chosenFlags(spec)["quota-backend-bytes"] ?? "0") ?? 0);
  // To etcd, 0 means its default, and less means no limit.
  return quota < 0 ? Number.POSITIVE_INFINITY : quota || DEFAULT_QUOTA;
}

/** The largest database that members of this spec can have, in bytes. */
export function mostData(spec: EtcdSpec): number {
  return Math.min(quotaOf(spec), quantityValue(spec.storage.size) || Number.POSITIVE_INFINITY);
}

/**
 * The size of a new volume for snapshots: those that are kept, the next one and that of a restore, and a tenth more for the
 * file system. Undefined if the spec creates none.
 */
export function newBackupSize(spec: EtcdSpec): string | undefined {
  const { volume, retention } = spec.backup ?? {};
  if (!volume || "claim" in volume) return undefined;
  // If their age decides, the default number stands for them.
  const count = retention && "count" in retention ? retention.count : DEFAULT_BACKUP.count;
  return `${Math.max(LEAST_BACKUP_GI, Math.ceil(((count + 2) * mostData(spec) * 11) / (10 * GI)))}Gi`;
}
