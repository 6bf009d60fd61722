import type { ClusterConfig } from "../input";
import { problem } from "../problems";
import type { ConfigProblem, EtcdSpec } from "../types";

/** Keys of `backup` that exclude each other, and a volume that is no place for snapshots. */
export function* backupProblems(
  { retention, volume, s3, restore }: NonNullable<ClusterConfig["backup"]>,
  { name }: EtcdSpec,
): Iterable<ConfigProblem> {
  const from = restore?.from;
  if (from && (from.claim === undefined) === (from.s3 === undefined)) {
    const fix = "Write one of the two, or leave `from` out to restore a snapshot of this cluster";
    yield problem("backup.restore.from", from, "must have either `claim` or `s3`", fix);
  }
  if (retention.count !== undefined && retention.age !== undefined) {
    const rule = "cannot be combined with etcd:backup.retention.count";
    yield problem("backup.retention.age", retention.age, rule, "Leave one of the two out");
  }
  if (s3) {
    const key = (["claim", "size", "class"] as const).find((each) => volume[each] !== undefined);
    if (!key) return;
    const rule = "cannot be combined with etcd:backup.s3: snapshots are either in a volume or in a bucket";
    return yield problem(`backup.volume.${key}`, volume[key], rule, "Leave one of the two out");
  }
  const { claim } = volume;
  if (claim === undefined) return;
  for (const key of ["size", "class"] as const) {
    if (volume[key] === undefined) continue;
    const rule = `is for a volume that is created, but etcd:backup.volume.claim names an existing one: ${claim}`;
    yield problem(`backup.volume.${key}`, volume[key], rule, "Leave one of the two out");
  }
  if (!claim.startsWith(`data-${name}-`)) return;
  const rule = "is the volume of a member, which would be lost together with its snapshots";
  yield problem("backup.volume.claim", claim, rule, "Name another PersistentVolumeClaim, or leave the key out");
}
