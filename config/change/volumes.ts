import { quantityValue } from "../formats";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";

/** Kubernetes can only expand volumes, and members can only move to a named StorageClass. */
export function* memberVolumeProblems(
  { storage: old }: EtcdSpec,
  { storage: next }: EtcdSpec,
): Iterable<ConfigProblem> {
  if (quantityValue(next.size)! < quantityValue(old.size)!)
    yield problem("storage.size", next.size, smallerRule(old.size), `Set it back to ${old.size}`);
  if (old.className === undefined || next.className !== undefined) return;
  const rule =
    "cannot be removed on a running cluster: there is no way to tell whether a volume uses the default StorageClass";
  yield problem(
    "storage.class",
    undefined,
    rule,
    `Set it back to ${JSON.stringify(old.className)}, or to the name of the default class`,
  );
}

function smallerRule(before: string): string {
  return `must not be less than the current size, ${before}: Kubernetes cannot shrink a volume`;
}

/** Immutable fields of an existing PVC. */
export function* backupVolumeProblems({ backup: old }: EtcdSpec, { backup: next }: EtcdSpec): Iterable<ConfigProblem> {
  const [before, after] = [old?.volume, next?.volume];
  if (!before || !after || "claim" in before || "claim" in after) return;
  const other = `or create another PersistentVolumeClaim and name it in ${keyName("backup.volume.claim")}`;
  if (before.class !== after.class) {
    const back = before.class === undefined ? "Remove it" : `Set it back to ${JSON.stringify(before.class)}`;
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
