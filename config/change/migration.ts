import { type ConfigProblem, problem } from "../problems";
import type { EtcdSpec } from "../types";

/** Whether the members of another StatefulSet are to leave the cluster. */
export function removesOld({ migrate: old }: EtcdSpec, { migrate: next }: EtcdSpec): boolean {
  return next?.removeOld === true && !old?.removeOld;
}

/** A cluster that runs has data of its own. */
export function* migrationProblems({ migrate: old }: EtcdSpec, { migrate: next }: EtcdSpec): Iterable<ConfigProblem> {
  if (!next || old?.statefulSet === next.statefulSet) return;
  const rule = "is only for a new cluster: this one has its data already";
  const back = old ? `Set it back to ${old.statefulSet}` : "Remove it";
  yield problem(
    "migrate.statefulSet",
    next.statefulSet,
    rule,
    `${back}, or create another cluster with another name in another stack`,
  );
}
