import { quotaOf } from "../capacity";
import { quantityValue } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";

const GI = 1024 ** 3;

/** The write-ahead log (etcd keeps five 64 MB files and preallocates a sixth), and 10% file system overhead. */
const WAL = 6 * 64e6;
const USABLE = 0.9;

/**
 * Warns if the volume cannot hold two copies of a full database. A host's disk size is not in the config, so it is
 * checked only on running members.
 */
export function* diskSpaceWarnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { settings: { defragmentAtStart, quota } = {}, storage } = spec;
  const most = quotaOf(spec);
  const needed = (2 * most + WAL) / USABLE;
  if (spec.hosts || quantityValue(storage.size)! >= needed) return;
  const lack = `needs space for a second copy of the database, which ${keyName("storage.size")} (${storage.size}) does not have when the database nears its quota`;
  const fix = Number.isFinite(needed)
    ? `Raise ${keyName("storage.size")} to ${Math.ceil(needed / GI)}Gi, or lower the quota`
    : `Limit the database with ${keyName("settings.quota")}, instead of the flag in ${keyName("extraArgs")}`;
  if (defragmentAtStart !== undefined && quantityValue(defragmentAtStart)! < most) {
    const rule = `${lack}: a member that cannot defragment does not start`;
    yield problem("settings.defragmentAtStart", defragmentAtStart, rule, `${fix}, or remove this key`);
  } else if (quota !== undefined) {
    yield problem("settings.quota", quota, `a member that is defragmented, or is far behind, ${lack}`, fix);
  }
}
