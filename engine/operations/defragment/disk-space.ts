import { keyName } from "../../../config";
import { type Cluster, FatalError } from "../../cluster";
import type { LivePod, MemberStorage } from "../../ports";
import { shortageOf, skips } from "../../scheduling";

/*
 * A defragmentation that runs out of space leaves a partial copy that keeps the disk full, so never start or retry one
 * that does not fit.
 */

/**
 * Why a member lacks the free space to be defragmented, and the fix; undefined if it has enough. `grownTo`: see
 * `shortageOf`.
 */
export async function whyNoDiskSpace(
  cluster: Cluster,
  pod: LivePod,
  storage: MemberStorage,
  grownTo?: string,
): Promise<string | undefined> {
  const shortage = skips(cluster.spec, "diskSpace") ? undefined : await shortageOf(cluster, pod, storage, grownTo);
  if (!shortage) return undefined;
  const skip = `. If the volume is larger than its PVC says, add \`diskSpace\` to ${keyName("rollout.skipChecks")}`;
  return `${shortage.text}. To defragment it, ${shortage.fix}${cluster.spec.hosts ? "" : skip}`;
}

/** Runs right before the member is defragmented, because the size of the copy is known only after the compaction. */
export async function assertFreeSpace(cluster: Cluster, pod: LivePod, storage: MemberStorage): Promise<void> {
  const why = await whyNoDiskSpace(cluster, pod, storage);
  if (why) throw new FatalError("ETCD_VOLUME_UNAVAILABLE", `${pod.name} is not defragmented: ${why}`);
}

export function diskFull({ spec: { hosts } }: Cluster, member: string): FatalError {
  const fix = hosts
    ? `Delete ${hosts.dataDir}/member/snap/db.tmp.* on that host now, and free more space`
    : `Raise ${keyName("storage.size")} now`;
  return new FatalError(
    "ETCD_VOLUME_UNAVAILABLE",
    `${member} ran out of disk space during defragmentation. It has its data, but the partial copy fills its disk. ${fix} (docs/production.md#disk-space)`,
  );
}
