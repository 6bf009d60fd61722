import type { WriteEvent } from "../../writer/ledger";
import type { PodEvent } from "../evidence/timeline";
import type { Observed } from "../operations/under-load";
import { explainFailures } from "./dropped-writes";

/** etcd stops at most this long after it has applied its own removal. */
const SERVES_ON_MS = 1000;

/** Leaves out what the last removal has cost the client without retries. Writes that a move of leadership dropped still count. */
export function apartFromLastRemoval(seen: Observed): Observed {
  const writers = seen.writers.map((writer) => {
    if (writer.name !== "go") return writer;
    const { unexplained } = explainFailures(writer.failures, seen.leaderships.slice(1));
    const expected = failedAtLastRemoval(unexplained, seen.pods);
    return { ...writer, failures: writer.failures.filter((failure) => !expected.includes(failure)) };
  });
  return { ...seen, writers };
}

/**
 * The writes that failed while the second of two members was removed. The quorum needs that member, so it cannot be stopped first,
 * and it still has clients of the Service. Its turn is between the stop of the third member and its own.
 */
function failedAtLastRemoval(failures: WriteEvent[], pods: PodEvent[]): WriteEvent[] {
  const stopOf = (name: string): number => pods.find(({ pod }) => pod.name === name && !pod.ready)!.at;
  const inTurn = failures.filter(({ at }) => at > stopOf("etcd-2") && at <= stopOf("etcd-1"));
  const last = Math.max(...inTurn.map(({ at }) => at));
  return inTurn.filter(({ at }) => last - at <= SERVES_ON_MS);
}
