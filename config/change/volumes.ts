import { quantityValue } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import type { EtcdSpec } from "../types";

/** Kubernetes can make volumes larger only, and members move only to a StorageClass that has a name. */
export function* memberVolumeProblems(
  { storage: old }: EtcdSpec,
  { storage: next }: EtcdSpec,
): Iterable<ConfigProblem> {
  if (quantityValue(next.size)! < quantityValue(old.size)!)
    yield problem("storage.size", next.size, smallerRule(old.size), `Set it back to ${old.size}`);
  if (old.className === undefined || next.className !== undefined) return;
  const rule =
    "cannot be removed once the cluster runs: nothing would tell whether a volume has the default StorageClass";
  yield problem(
    "storage.class",
    undefined,
    rule,
    `Set it back to ${JSON.stringify(old.className)}, or to the name of the default class`,
  );
}

function smallerRule(before: string): string {
  return `must not be less than before, which was ${before}: Kubernetes cannot make a volume smaller`;
}

/** Fields that Kubernetes does not change in an existing PersistentVolumeClaim. */
export function* backupVolumeProblems({ backup: old }: EtcdSpec, { backup: next }: EtcdSpec): Iterable<ConfigProblem> {
  const [before, after] = [old?.volume, next?.volume];
  if (!before || !after || "claim" in before || "claim" in after) return;
  const other = "or create another PersistentVolumeClaim and name it in etcd:backup.volume.claim";
  if (before.class !== after.class) {
    const back = before.class === undefined ? "Remove it again" : `Set it back to ${JSON.stringify(before.class)}`;
    const rule = "cannot be changed once the volume exists";
    yield problem("backup.volume.class", after.class, rule, `${back}, ${other}`);
  }
  if (quantityValue(after.size)! < quantityValue(before.size)!) {
    yield problem(
      "backup.volume.size",
      after.size,
      smallerRule(before.size),
      `Set it back to ${before.size}, ${other}`,
    );
  }
}
