import { mostData } from "../../config";
import { type Activity, type LivePod, tolerate } from "../ports";
import type { Cluster } from "./cluster";
import type { Work } from "./wait";

/** A member that reports the same work for longer than this is retrying a failing transfer, or has a hung disk. */
const LONGEST_REPORTED_MS = 2 * 3_600_000;

const DOING: Record<Activity, string> = {
  receiving: "is receiving the leader's data",
  loading: "is loading the data that it received",
  defragmenting: "is defragmenting its database",
};

/** The time allowed for work that reports no progress: one second per MiB, which even the slowest disks manage. */
export function timeFor(size: number): number {
  return Math.round((size / 1024 ** 2) * 1000);
}

/** The size of the database, in bytes. If no member reports it, the largest possible size. */
export async function dataSize(cluster: Cluster): Promise<number> {
  const ready = (await cluster.allPods()).filter((pod) => pod.ready);
  const answers = await Promise.all(ready.map((pod) => cluster.status(pod).catch(tolerate("no-answer"))));
  const sizes = answers.flatMap((answer) => (answer ? [answer.size ?? 0] : []));
  return sizes.length > 0 ? Math.max(...sizes) : mostData(cluster.spec);
}

/**
 * Options for a wait that members may delay by working on their data. `member` is checked even if it still counts as
 * ready.
 */
export function watchingMemberProgress(cluster: Cluster, member?: string): { work: () => Promise<Work | undefined> } {
  return {
    async work() {
      const pods = (await cluster.allPods()).filter((pod) => !pod.terminating && (!pod.ready || pod.name === member));
      return (await Promise.all(pods.map((pod) => workOf(cluster, pod)))).find((found) => found !== undefined);
    },
  };
}

async function workOf(cluster: Cluster, pod: LivePod): Promise<Work | undefined> {
  const publicStatus = await cluster.publicStatus(pod).catch(tolerate("no-answer"));
  if (publicStatus?.activity)
    return { doing: `${pod.name} ${DOING[publicStatus.activity]}`, longestMs: LONGEST_REPORTED_MS };
  // etcd opens its ports only after it has read its whole database.
  if (publicStatus || !pod.starting) return undefined;
  return { doing: `${pod.name} is reading its database`, longestMs: timeFor(await dataSize(cluster)) };
}
