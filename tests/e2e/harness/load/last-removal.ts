import type { WriteEvent } from "../../writer/ledger";
import type { PodEvent } from "../evidence/timeline";

/** etcd stops at most this long after it has applied its own removal. */
const SERVES_ON_MS = 1000;

/**
 * The writes that failed while the second of two members was removed. The quorum needs that member, so it cannot be stopped first,
 * and it still has clients of the Service. Its turn is between the stop of the third member and its own.
 */
export function failedAtLastRemoval(failures: WriteEvent[], pods: PodEvent[]): WriteEvent[] {
  const stopOf = (name: string): number => pods.find(({ pod }) => pod.name === name && !pod.ready)!.at;
  const inTurn = failures.filter(({ at }) => at > stopOf("etcd-2") && at <= stopOf("etcd-1"));
  const last = Math.max(...inTurn.map(({ at }) => at));
  return inTurn.filter(({ at }) => last - at <= SERVES_ON_MS);
}
