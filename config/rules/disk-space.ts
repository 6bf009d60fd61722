import { quotaOf } from "../capacity";
import { quantityValue } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import type { EtcdSpec } from "../types";

const GI = 1024 ** 3;

/** The write-ahead log (etcd keeps five files of 64 MB, and prepares a sixth), and the file system's own tenth. */
const WAL = 6 * 64e6;
const USABLE = 0.9;

/**
 * Warns of a volume that cannot hold two copies of a full database. The size of a host's disk is not in the config, so only
 * the checks of running members judge that.
 */
export function* diskSpaceWarnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { settings: { defragmentAtStart, quota } = {}, storage } = spec;
  const most = quotaOf(spec);
  const needed = (2 * most + WAL) / USABLE;
  if (spec.hosts || quantityValue(storage.size)! >= needed) return;
  const lack = `needs room for a second copy of the database, which etcd:storage.size (${storage.size}) does not have when the database nears its quota`;
  const fix = Number.isFinite(needed)
    ? `Raise etcd:storage.size to ${Math.ceil(needed / GI)}Gi, or lower the quota`
    : "Limit the database with etcd:settings.quota, in place of the flag in etcd:extraArgs";
  if (defragmentAtStart !== undefined && quantityValue(defragmentAtStart)! < most) {
    const rule = `${lack}: a member that cannot defragment does not start`;
    yield problem("settings.defragmentAtStart", defragmentAtStart, rule, `${fix}, or remove this key`);
  } else if (quota !== undefined) {
    yield problem("settings.quota", quota, `a member that is defragmented, or is far behind, ${lack}`, fix);
  }
}
