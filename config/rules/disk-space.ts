import { fittingQuota, holdsAnyQuota, quotaOf, volumeFor } from "../capacity";
import { quantityValue } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";

const GI = 1024 ** 3;

/**
 * Warns if the volume cannot hold two copies of a full database. A host's disk size is not in the config, so it is
 * checked only on running members.
 */
export function* diskSpaceWarnings(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { settings: { defragmentAtStart, quota } = {}, storage } = spec;
  const most = quotaOf(spec);
  const needed = volumeFor(most);
  if (spec.hosts || quantityValue(storage.size)! >= needed) return;
  const lack = `needs space for a second copy of the database, which ${keyName("storage.size")} (${storage.size}) does not have when the database nears its quota`;
  const fix = Number.isFinite(needed)
    ? `Raise ${keyName("storage.size")} to ${Math.ceil(needed / GI)}Gi, or lower the quota`
    : `Limit the database with ${keyName("settings.quota")}, instead of the flag in ${keyName("extraArgs")}`;
  if (defragmentAtStart !== undefined && quantityValue(defragmentAtStart)! < most) {
    const rule = `${lack}: a member that cannot defragment does not start`;
    yield problem("settings.defragmentAtStart", defragmentAtStart, rule, `${fix}, or remove this key`);
  } else if (quota !== undefined && !spec.defaulted?.includes("quota")) {
    yield problem("settings.quota", quota, `a member that is defragmented, or is far behind, ${lack}`, fix);
  }
}

/** Why a new cluster must not get its quota. A running one only gets the warning, because it may have the data already. */
export function* newVolumeProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { settings: { quota } = {}, storage } = spec;
  if (quota === undefined || spec.defaulted?.includes("quota") || !holdsAnyQuota(storage.size)) return;
  if (quantityValue(storage.size)! >= volumeFor(quotaOf(spec), 1)) return;
  const rule = `does not fit ${keyName("storage.size")} (${storage.size}) beside etcd's log: the volume would be full first, and members would stop`;
  const fix = `Set ${keyName("storage.size")} to ${Math.ceil(volumeFor(quotaOf(spec)) / GI)}Gi, or remove this key for a quota of ${fittingQuota(storage.size) ?? "2Gi"}`;
  yield problem("settings.quota", quota, rule, fix);
}
