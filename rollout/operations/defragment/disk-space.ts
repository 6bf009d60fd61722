import { type Cluster, FatalError } from "../../cluster";
import type { LivePod, MemberStorage } from "../../ports";
import { shortageOf, skips } from "../../scheduling";

/* A defragmentation that runs out of space leaves its partial copy behind, so the disk stays full. It must not be tried, or repeated. */

/** Why a member is not defragmented, and the ways out; undefined if it has room. `grownTo`: see `shortageOf`. */
export async function whyNoDiskSpace(
  cluster: Cluster,
  pod: LivePod,
  storage: MemberStorage,
  grownTo?: string,
): Promise<string | undefined> {
  const shortage = skips(cluster.spec, "diskSpace") ? undefined : await shortageOf(cluster, pod, storage, grownTo);
  if (!shortage) return undefined;
  const skip = ". If the volume has more room than its claim says, add `diskSpace` to etcd:rollout.skipChecks";
  return `${shortage.text}. To defragment it, ${shortage.fix}${cluster.spec.hosts ? "" : skip}`;
}

/** For the member's turn: only the compaction before it shows how large the copy is. */
export async function assertFreeSpace(cluster: Cluster, pod: LivePod, storage: MemberStorage): Promise<void> {
  const why = await whyNoDiskSpace(cluster, pod, storage);
  if (why) throw new FatalError("ETCD_VOLUME_UNAVAILABLE", `${pod.name} is not defragmented: ${why}`);
}

export function diskFull({ spec: { hosts } }: Cluster, member: string): FatalError {
  const fix = hosts
    ? `Delete ${hosts.dataDir}/member/snap/db.tmp.* on that host now, and free more space`
    : "Raise etcd:storage.size now";
  return new FatalError(
    "ETCD_VOLUME_UNAVAILABLE",
    `${member} ran out of disk space while it was defragmented. It has its data, but the partial copy fills its disk. ${fix} (docs/production.md#disk-space)`,
  );
}
