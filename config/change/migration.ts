import { type ConfigProblem, problem } from "../problems";
import type { EtcdSpec } from "../types";

/** Whether this update removes the old StatefulSet's members from the cluster. */
export function removesOld({ migrate: old }: EtcdSpec, { migrate: next }: EtcdSpec): boolean {
  return next?.removeOld === true && !old?.removeOld;
}

/** A running cluster already has data, so it cannot start a migration. */
export function* migrationProblems({ migrate: old }: EtcdSpec, { migrate: next }: EtcdSpec): Iterable<ConfigProblem> {
  if (!next || old?.statefulSet === next.statefulSet) return;
  const rule = "applies only to a new cluster: this one already has data";
  const back = old ? `Set it back to ${old.statefulSet}` : "Remove it";
  yield problem(
    "migrate.statefulSet",
    next.statefulSet,
    rule,
    `${back}, or create another cluster with another name in another stack`,
  );
}
