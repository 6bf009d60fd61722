import { describeProblem } from "../../config";
import { type Cluster, overdue } from "../cluster";
import { type Compared, compareRoutinely, differenceProblem, forgetComparisons } from "../members";
import type { Outage } from "./notice";

/** What one comparison of the voters finds, by default of the ready members. `isOpen`: they could not be compared. */
export async function findDifference(
  cluster: Cluster,
  voters?: Compared[],
  uncached: "hash" | "skip" = "hash",
): Promise<{ text: string; isOpen?: true } | undefined> {
  const pods = voters ?? (await Promise.all([cluster.pods(), cluster.oldPods()])).flat().filter(({ ready }) => ready);
  const groups = await compareRoutinely(cluster, pods, uncached);
  if (typeof groups === "string") return { text: `the members run, but ${groups}`, isOpen: true };
  return groups.length > 1 ? { text: describeProblem(await differenceProblem(cluster, groups)) } : undefined;
}

/**
 * Like `findDifference`, but tries until the step timeout. After steps, a large database gets no new hash: restarts erase
 * the cached ones, and the next scheduled update compares.
 */
export async function awaitDifference(cluster: Cluster, voters: Compared[], hadSteps: boolean): Promise<Outage[]> {
  forgetComparisons(cluster);
  let attempts = 0;
  try {
    return await cluster.wait<Outage[]>("ETCD_NO_ANSWER", "a comparison of the members' data", async () => {
      const found = await findDifference(cluster, attempts++ === 0 ? voters : undefined, hadSteps ? "skip" : "hash");
      return found?.isOpen ? found.text : { done: found ? [{ code: "ETCD_DATA_CORRUPT", text: found.text }] : [] };
    });
  } catch (error) {
    return [{ code: "ETCD_NO_ANSWER", text: overdue(error).message }];
  }
}
