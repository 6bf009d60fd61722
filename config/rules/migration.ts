import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";
import { promotionFloor, promotionRisk } from "../versions";

/** Settings that conflict with a migration from another StatefulSet. */
export function* migrationProblems(spec: EtcdSpec): Iterable<ConfigProblem> {
  const { migrate, name, workload, networkPolicy, backup, version } = spec;
  if (!migrate) return;
  if (workload.kind === "StatefulSet" && migrate.statefulSet === name) {
    const rule = "must not be this cluster's own StatefulSet";
    yield problem(
      "migrate.statefulSet",
      migrate.statefulSet,
      rule,
      `Choose another ${keyName("name")} for the new cluster`,
    );
  }
  if (networkPolicy) {
    const rule = `cannot be combined with ${keyName("migrate")}, because it would cut off the members of the other StatefulSet`;
    yield problem(
      "networkPolicy",
      undefined,
      rule,
      `Add it when these members have left and ${keyName("migrate")} is removed`,
    );
  }
  if (backup?.restore) {
    const rule = `cannot be combined with ${keyName("migrate")}: the cluster can have only one data source`;
    yield problem("backup.restore.snapshot", backup.restore.snapshot, rule, "Remove one of the two");
  }
  const floor = promotionFloor(version);
  if (floor === undefined) return;
  const rule = `must be ${floor} or later for ${keyName("migrate")}, because ${promotionRisk(version)}`;
  yield problem("version", version, rule, `Set it to ${floor} or later`);
}
