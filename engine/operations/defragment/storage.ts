import { keyName } from "../../../config";
import { bytes, type Cluster, FULL } from "../../cluster";
import { type LivePod, type MemberStorage, tolerate } from "../../ports";

const MIB = 1024 ** 2;

/** Less free space than this is not worth a defragmentation. */
const MUCH_FREE = 100 * MIB;

/** A database counts as nearly full from this fraction of its quota. */
const NEARLY_FULL = 0.8;

export type NamedStorage = MemberStorage & { name: string };

/** Whether a database of this size leaves room for writes. */
export function fits(size: number, { quota = Number.POSITIVE_INFINITY }: MemberStorage): boolean {
  return size < FULL * quota;
}

/** The databases of the members that answer. */
export async function readStorage(cluster: Cluster, pods: LivePod[]): Promise<NamedStorage[]> {
  const ready = pods.filter((pod) => pod.ready && !pod.terminating);
  const answers = await Promise.all(
    ready.map(async (pod) => {
      const storage = await cluster.storage(pod).catch(tolerate("no-answer"));
      return storage && { name: pod.name, ...storage };
    }),
  );
  return answers.filter((answer) => answer !== undefined);
}

/** A note on the database that needs a defragmentation most; none if no database does. */
export function storageNotes(members: NamedStorage[]): string[] {
  const [full] = members
    .filter(({ size, quota }) => quota !== undefined && size >= NEARLY_FULL * quota)
    .sort((a, b) => b.size / b.quota! - a.size / a.quota!);
  if (full) {
    const { name, size, sizeInUse, quota } = full;
    return [
      `${name}: the database uses ${bytes(size)} of its quota of ${bytes(quota!)}, and needs ${bytes(sizeInUse)} of that. At the quota, etcd accepts no more writes. To free space, set ${keyName("maintenance.defragment")} to a new value; or set a larger ${keyName("settings.quota")}`,
    ];
  }
  const free = ({ size, sizeInUse }: MemberStorage) => size - sizeInUse;
  const [loose] = members
    .filter((member) => free(member) >= MUCH_FREE && free(member) > member.size / 2)
    .sort((a, b) => free(b) - free(a));
  if (!loose) return [];
  return [
    `${loose.name}: ${bytes(free(loose))} of the ${bytes(loose.size)} of its database are free. To return them to the volume, set ${keyName("maintenance.defragment")} to a new value`,
  ];
}
