import type { ClusterConfig } from "../input";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec, StorageCa } from "../types";

/** Mutually exclusive `backup` keys, and a volume that is unsuitable for snapshots. */
export function* backupProblems(
  { retention, volume, s3, remote, restore }: NonNullable<ClusterConfig["backup"]>,
  { name }: EtcdSpec,
): Iterable<ConfigProblem> {
  const from = restore?.from;
  if (from && [from.claim, from.s3, from.remote].filter((place) => place !== undefined).length !== 1) {
    const fix = "Set exactly one, or omit `from` to restore a snapshot of this cluster";
    yield problem("backup.restore.from", from, "must have either `claim`, `s3` or `remote`", fix);
  }
  const storages = { s3, remote, "restore.from.s3": from?.s3, "restore.from.remote": from?.remote };
  for (const [key, { ca } = {}] of Object.entries<{ ca?: StorageCa | undefined } | undefined>(storages)) {
    if (ca && (ca.configMap === undefined) === (ca.secret === undefined))
      yield problem(`backup.${key}.ca`, ca, "must have either `configMap` or `secret`", "Set exactly one");
  }
  if (s3 && remote)
    yield problem("backup.remote", remote, `cannot be combined with ${keyName("backup.s3")}`, "Remove one of the two");
  yield* retentionProblems(retention);
  if (s3 || remote) {
    const key = (["claim", "size", "class"] as const).find((each) => volume[each] !== undefined);
    if (!key) return;
    const rule = `cannot be combined with ${keyName("backup")}.${s3 ? "s3" : "remote"}: snapshots are either in a volume or in a bucket`;
    return yield problem(`backup.volume.${key}`, volume[key], rule, "Remove one of the two");
  }
  const { claim } = volume;
  if (claim === undefined) return;
  for (const key of ["size", "class"] as const) {
    if (volume[key] === undefined) continue;
    const rule = `applies only to a new volume, but ${keyName("backup.volume.claim")} names an existing one: ${claim}`;
    yield problem(`backup.volume.${key}`, volume[key], rule, "Remove one of the two");
  }
  if (!claim.startsWith(`data-${name}-`)) return;
  const rule = "is the volume of a member, which would be lost together with its snapshots";
  yield problem("backup.volume.claim", claim, rule, "Name another PersistentVolumeClaim, or remove the key");
}

export function* retentionProblems({
  count,
  age,
}: NonNullable<ClusterConfig["backup"]>["retention"]): Iterable<ConfigProblem> {
  if (count === undefined || age === undefined) return;
  const rule = `cannot be combined with ${keyName("backup.retention.count")}`;
  yield problem("backup.retention.age", age, rule, "Remove one of the two");
}
