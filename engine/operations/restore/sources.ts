import type { Cluster } from "../../cluster";
import { compareRecently, oddMembers } from "../../members";
import { tolerate } from "../../ports";
import { comparePositions, positionOf, type Restore } from "../../requests";

/**
 * What a snapshot that starts now is sure to include, whichever ready member it comes from, and the members whose data
 * differs from the majority's.
 */
export function readSources(cluster: Cluster): Promise<Pick<Restore, "holds" | "corrupt">> {
  return cluster.retry("the members", async () => {
    const ready = (await cluster.pods()).filter((pod) => pod.ready);
    const groups = await compareRecently(cluster, ready);
    const corrupt = typeof groups === "string" ? [] : oddMembers(groups);
    const sources = ready.filter(({ name }) => !corrupt.includes(name));
    const all = await Promise.all(sources.map((pod) => cluster.publicStatus(pod).catch(tolerate("no-answer"))));
    const holds = all.every((each) => each !== undefined) ? all.map(positionOf).sort(comparePositions)[0] : undefined;
    return { holds, corrupt };
  });
}
